import AionModel

/// The text format of arrays: `{1,NULL,"two words"}` (PostgreSQL's manual, 8.15.6).
enum ArrayText {
  static func text(of elements: [String?], isVector: Bool) -> String {
    if isVector { return elements.map { $0 ?? "" }.joined(separator: " ") }
    return "{" + elements.map { $0.map(quoted) ?? "NULL" }.joined(separator: ",") + "}"
  }

  private static func quoted(_ text: String) -> String {
    let isPlain = !text.utf8.contains { isBlank($0) || #"{},"\"#.utf8.contains($0) }
    if isPlain, !text.isEmpty, text.lowercased() != "null" { return text }
    return "\"" + text.escaping("\\", as: "\\\\").escaping("\"", as: "\\\"") + "\""
  }

  /// - Returns: nil unless the text is a one-dimensional array.
  static func elements(of text: String) -> [String?]? {
    var rest = Array(text.utf8)[...]
    guard take("{", from: &rest) else { return nil }
    var elements: [String?] = []
    while !take("}", from: &rest) {
      guard elements.isEmpty || take(",", from: &rest) else { return nil }
      if take("\"", from: &rest) {
        guard let element = takeQuoted(from: &rest) else { return nil }
        elements.append(element)
      } else {
        guard let (element, hasEscape) = takeBare(from: &rest) else { return nil }
        elements.append(!hasEscape && element.lowercased() == "null" ? nil : element)
      }
    }
    return rest.allSatisfy(isBlank) ? elements : nil
  }

  /// Skips blanks, and takes the mark if it comes next.
  private static func take(_ mark: Unicode.Scalar, from rest: inout ArraySlice<UInt8>) -> Bool {
    rest = rest.drop(while: isBlank)
    guard rest.first == UInt8(ascii: mark) else { return false }
    rest.removeFirst()
    return true
  }

  /// Takes an element and its closing quote; nil if that quote is missing.
  private static func takeQuoted(from rest: inout ArraySlice<UInt8>) -> String? {
    var bytes: [UInt8] = []
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "\"") { return String(decoding: bytes, as: UTF8.self) }
      guard let meant = byte == UInt8(ascii: "\\") ? rest.popFirst() : byte else { return nil }
      bytes.append(meant)
    }
    return nil
  }

  /// Takes an element without quotes; nil if it is empty. Blanks at its end count only if escaped.
  private static func takeBare(from rest: inout ArraySlice<UInt8>) -> (String, hasEscape: Bool)? {
    var bytes: [UInt8] = []
    var length = 0
    var hasEscape = false
    while let byte = rest.first, !#"{},""#.utf8.contains(byte) {
      rest.removeFirst()
      let isEscape = byte == UInt8(ascii: "\\")
      guard let meant = isEscape ? rest.popFirst() : byte else { return nil }
      bytes.append(meant)
      if !isBlank(byte) { length = bytes.count }
      if isEscape { hasEscape = true }
    }
    return length > 0 ? (String(decoding: bytes[..<length], as: UTF8.self), hasEscape) : nil
  }

  /// The white space of ASCII. A no-break space is a part of its element.
  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (9...13).contains(byte) }
}
