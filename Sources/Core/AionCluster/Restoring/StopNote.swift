import AionFiles
import AionText

/// A file in a data directory that says why no member may start there, until an operator has acted.
/// Without it, a supervisor's restart would undo the decision to stop.
package struct StopNote: Sendable {
  static let fileName = "stopped"

  private let directory: String

  package init(in directory: String) { self.directory = directory }

  package var path: String { "\(directory)/\(Self.fileName)" }

  /// Nil if there is no note.
  package var reason: String? {
    (try? SystemFile.contents(of: path, stoppingAbove: 1 << 16)).map {
      String(decoding: $0.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    }
  }

  package func write(_ reason: String) throws {
    _ = try PosixLogDirectory(path: directory, creating: true)
    try AtomicFile(path, mode: 0o600, durability: .ifPossible, temporary: path + ".tmp")
      .replace(by: Array("\(reason)\n".utf8))
  }
}
