import AionCatalog
import AionModel
import AionRPC
import AionText

extension AccessToken {
  /// The maximum length of a name, in bytes.
  static let nameLimit = 64

  /// What a line must look like. It repeats no word of the line, which has a secret.
  static func form(of line: TextLine) -> String {
    let name = "a NAME of up to \(nameLimit) letters, digits and .-_@"
    guard line.words().first == KeyRights.roleName else {
      return "'role token' or 'role token name=NAME', with \(name)"
    }
    return "'keys token write=PREFIX read=PREFIX name=NAME', with one prefix or more, of 1 to "
      + "\(Limits.metadataKeyLength.bytes) bytes each, and at most \(name); write a blank as \\x20"
  }

  /// Why a prefix of the line is probably not meant literally; nil if all are.
  static func mistake(inPrefixesOf line: TextLine) -> String? {
    line.words().dropFirst(2).filter { $0.hasPrefix("read=") || $0.hasPrefix("write=") }
      .compactMap(KeyRights.mistake(inPrefix:)).first
  }

  /// Reads `role token`, and after it `name=NAME`; nil for any other line. The role `keys` also
  /// has `read=PREFIX` and `write=PREFIX`, as often as needed.
  ///
  /// A bare third word is no name: it may be the rest of a secret with a blank, and names are
  /// written to the log.
  init?(_ line: TextLine) {
    let words = line.words()
    // An empty variable in a template leaves the token out, and anybody can guess an option.
    guard words.count >= 2, !["name=", "read=", "write="].contains(where: words[1].hasPrefix)
    else { return nil }
    var options = Array(words.dropFirst(2))
    if words[0] == KeyRights.roleName {
      guard let readable = Self.takePrefixes("read=", from: &options),
        let writable = Self.takePrefixes("write=", from: &options),
        !readable.isEmpty || !writable.isEmpty
      else { return nil }
      self.init(words[1], keys: KeyRights(readable: readable, writable: writable))
    } else if words[0] == "monitor" {
      self.init(monitor: words[1])
    } else {
      guard let role = AnonymousRole(rawValue: words[0])?.role else { return nil }
      self.init(words[1], role: role)
    }
    self.line = line.number
    guard let option = options.first else { return }
    let name = option.dropFirst("name=".count)
    guard options.count == 1, option.hasPrefix("name="),
      (1...Self.nameLimit).contains(name.utf8.count),
      name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-_@".contains($0)) })
    else { return nil }
    self.name = String(name)
  }

  /// Nil if one of them can be no prefix.
  private static func takePrefixes(_ label: String, from options: inout [String]) -> [[UInt8]]? {
    let texts = options.filter { $0.utf8.starts(with: label.utf8) }
    options.removeAll(where: texts.contains)
    let prefixes = texts.compactMap { [UInt8](escaped: $0) }
      .map { Array($0.dropFirst(label.count)) }
      .filter { (1...Limits.metadataKeyLength.bytes).contains($0.count) }
    return prefixes.count == texts.count ? prefixes : nil
  }
}
