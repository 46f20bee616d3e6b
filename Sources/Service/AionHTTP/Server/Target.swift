import AionModel

/// The path and the query of a request.
struct Target {
  let text: String
  /// Still encoded, so that a slash in a name does not count as one of the path.
  let path: String
  let query: [(name: String, value: String)]

  init(_ text: String) throws {
    let (start, rest) = Self.sides(of: Array(text.utf8)[...], around: "?")
    self.text = text
    path = String(decoding: start, as: UTF8.self)
    query = try rest.split(separator: UInt8(ascii: "&")).map { pair in
      let (name, value) = Self.sides(of: pair, around: "=")
      return (try Self.decode(name, isQuery: true), try Self.decode(value, isQuery: true))
    }
  }

  /// The second is empty if there is no such mark.
  private static func sides(
    of bytes: ArraySlice<UInt8>, around mark: Unicode.Scalar
  ) -> (ArraySlice<UInt8>, ArraySlice<UInt8>) {
    let place = bytes.firstIndex(of: UInt8(ascii: mark)) ?? bytes.endIndex
    return (bytes[..<place], bytes[place...].dropFirst())
  }

  var isOfConsole: Bool { path == "/console" || path.hasPrefix("/console/") }

  /// Nil if it is missing or empty, as from a field of a form.
  subscript(name: String) -> String? { query.first { $0.name == name && !$0.value.isEmpty }?.value }

  static func decode(_ text: Substring, isQuery: Bool = false) throws -> String {
    try decode(Array(text.utf8)[...], isQuery: isQuery)
  }

  private static func decode(_ encoded: ArraySlice<UInt8>, isQuery: Bool) throws -> String {
    let spaced =
      isQuery ? encoded.map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }[...] : encoded
    guard let bytes = [UInt8](percentEncoded: spaced) else {
      throw Problem.invalid(
        "a % in the address is not followed by two hexadecimal digits; write it as %25")
    }
    // Repairing the text would silently name another key.
    guard let decoded = String(validating: bytes, as: UTF8.self) else {
      throw Problem.invalid(#"the address is not UTF-8; write a byte of a key as \xNN"#)
    }
    return decoded
  }
}
