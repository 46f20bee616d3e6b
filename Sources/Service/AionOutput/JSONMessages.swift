import AionText
import Synchronization

/// With `--json`, each message on standard error is an object on one line.
package enum JSONMessages {
  private static let program = Mutex<String?>(nil)

  package static var isOn: Bool { program.withLock { $0 != nil } }

  /// Looks at the arguments themselves, because their errors are messages, too.
  package static func turnOn(for name: String, ifAmong arguments: [String]) {
    let options = Array(arguments.prefix { $0 != "--" })
    let isAsked =
      options.contains { ["--json", "--output=json", "-o=json"].contains($0) }
      || zip(options, options.dropFirst()).contains {
        ["-o", "--output"].contains($0) && $1 == "json"
      }
    if isAsked { program.withLock { $0 = name } }
  }

  /// The message without the name of the program. One that is JSON already stays as it is.
  package static func line(_ text: String, sqlState: String? = nil) -> String {
    guard let name = program.withLock({ $0 }), !text.hasPrefix("[{\""), !text.hasPrefix("{\"")
    else { return text }
    let message = String(text.trimmingPrefix("\(name): ")).replacing("\n\(name): ", with: "\n")
    return JSONValue(fields: ["message": .text(message), "sqlState": sqlState.map { .text($0) }])
      .description
  }
}
