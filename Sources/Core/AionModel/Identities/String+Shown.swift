// How a user's text is shown on a terminal.

extension Unicode.Scalar {
  /// Whether a terminal obeys it or shows nothing for it: control characters, separators of lines,
  /// marks of direction, and spaces without width. The joiners are part of words and emoji.
  package var isHidden: Bool {
    switch value {
    case ..<0x20, 0x7F...0x9F, 0x061C, 0x200B, 0x200E, 0x200F, 0x2028...0x202E, 0x2060...0x206F,
      0xFEFF:
      true
    default: false
    }
  }

  /// As it stands between quotation marks.
  package var inQuotes: String { escaped(asASCII: isHidden) }

  /// `\u202e`; for those that are hidden, which all have four digits.
  package var jsonEscape: String {
    "\\u" + value.hexadecimal(width: 4)
  }

  /// East Asian scripts, and emoji.
  fileprivate var isWide: Bool {
    switch value {
    case 0x1100...0x115F, 0x2E80...0x303E, 0x3041...0xA4CF, 0xAC00...0xD7A3, 0xF900...0xFAFF,
      0xFE30...0xFE6F, 0xFF01...0xFF60, 0xFFE0...0xFFE6, 0x20000...0x3FFFD:
      true
    default: !isASCII && properties.isEmojiPresentation
    }
  }
}

extension String {
  /// The text on one line, with its hidden characters escaped.
  package var shown: String {
    isPrintableASCII
      ? self : unicodeScalars.map { $0.isHidden ? $0.inQuotes : String($0) }.joined()
  }

  /// The columns that the text takes on a terminal, if nothing in it is hidden.
  package var columns: Int {
    if isPrintableASCII { return utf8.count }
    return reduce(0) { $0 + ($1.unicodeScalars.contains(where: \.isWide) ? 2 : 1) }
  }

  /// True of most texts. A byte is a character then.
  private var isPrintableASCII: Bool {
    var text = self
    return text.withUTF8 { $0.allSatisfy { $0 >= 0x20 && $0 < 0x7F } }
  }
}
