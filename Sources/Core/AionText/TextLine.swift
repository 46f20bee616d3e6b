/// One line of a text file, without its end.
package struct TextLine: Hashable, Sendable {
  /// Its place in the file, from 1.
  package let number: Int
  /// Valid UTF-8 without a NUL.
  package let bytes: ArraySlice<UInt8>

  package var text: String { String(decoding: bytes, as: UTF8.self) }

  /// The words of the line, separated by any white space of Unicode.
  ///
  /// It looks at code points, because a blank before a combining mark is no `Character` of its own.
  ///
  /// - Parameter limit: The most words. The last one contains the rest of the line, with its
  ///   blanks.
  package func words(atMost limit: Int = .max) -> [String] {
    var rest = text.unicodeScalars[...]
    while let last = rest.last, last.properties.isWhitespace { rest.removeLast() }
    var words: [String] = []
    while true {
      rest = rest.drop { $0.properties.isWhitespace }
      guard !rest.isEmpty else { return words }
      let isLast = words.count + 1 == limit
      let end = isLast ? nil : rest.firstIndex { $0.properties.isWhitespace }
      words.append(String(rest[..<(end ?? rest.endIndex)]))
      rest = rest[(end ?? rest.endIndex)...]
    }
  }

  /// Whether the line is empty, or a comment that begins with `#`.
  package var isRemark: Bool {
    // Visible ASCII is no white space, so most lines need not be decoded.
    if let byte = bytes.first, 0x21..<0x7F ~= byte { return byte == UInt8(ascii: "#") }
    let first = text.unicodeScalars.first { !$0.properties.isWhitespace }
    return first == nil || first == "#"
  }
}
