import AionModel

/// The path and the query of a request.
struct Target {
  let text: String
  /// Still encoded, so that a slash in a name does not count as one of the path.
  let path: String
  let query: [(name: String, value: String)]

  init(_ text: String) throws {
    let parts = text.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
    (self.text, path) = (text, String(parts[0]))
    query = try parts.dropFirst().flatMap { $0.split(separator: "&") }.map { pair in
      let sides = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      return (
        try Self.decode(sides[0], isQuery: true),
        try Self.decode(sides.dropFirst().first ?? "", isQuery: true)
      )
    }
  }

  var isOfConsole: Bool { path == "/console" || path.hasPrefix("/console/") }

  /// Nil if it is missing or empty, as from a field of a form.
  subscript(name: String) -> String? { query.first { $0.name == name && !$0.value.isEmpty }?.value }

  static func decode(_ text: Substring, isQuery: Bool = false) throws -> String {
    var (rest, bytes) = (Array(text.utf8)[...], [UInt8]())
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(isQuery && byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
        continue
      }
      guard let coded = [UInt8](hexadecimal: String(decoding: rest.prefix(2), as: UTF8.self))?.first
      else {
        throw Problem.invalid(
          "a % in the address is not followed by two hexadecimal digits; write it as %25")
      }
      bytes.append(coded)
      rest = rest.dropFirst(2)
    }
    // Repairing the text would silently name another key.
    guard let decoded = String(validating: bytes, as: UTF8.self) else {
      throw Problem.invalid(#"the address is not UTF-8; write a byte of a key as \xNN"#)
    }
    return decoded
  }

  /// For a value in a query.
  static func encode(_ text: String) -> String {
    text.utf8.map { byte in
      let character = Character(Unicode.Scalar(byte))
      return character.isASCII
        && (character.isLetter || character.isNumber || "-._/".contains(character))
        ? String(character) : "%" + [byte].hexadecimal
    }.joined()
  }
}
