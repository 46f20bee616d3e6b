import AionRPC
import AionText

extension AccessToken {
  /// The maximum length of a name, in bytes.
  static let nameLimit = 64

  /// Reads `role token` or `role token name=NAME`; nil for any other line.
  ///
  /// A bare third word is no name: it may be the rest of a secret with a blank, and names are
  /// written to the log.
  init?(_ line: TextLine) {
    let words = line.words()
    guard (2...3).contains(words.count) else { return nil }
    if words[0] == "monitor" {
      self.init(monitor: words[1])
    } else {
      guard let role = AnonymousRole(rawValue: words[0])?.role else { return nil }
      self.init(words[1], role: role)
    }
    self.line = line.number
    guard words.count == 3 else { return }
    let name = words[2].dropFirst("name=".count)
    guard words[2].hasPrefix("name="), (1...Self.nameLimit).contains(name.utf8.count),
      name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-_@".contains($0)) })
    else { return nil }
    self.name = String(name)
  }
}
