/// Splits JSON5 into tokens.
struct JSONScanner {
  struct Token: CustomStringConvertible {
    enum Kind: Hashable {
      case begin(UInt8)
      case end(UInt8)
      case colon
      case comma
      /// The text between quotes, with escapes as they are.
      case text(String)
      /// A number, `true`, `false`, `null`, or a key without quotes.
      case word(String)
    }

    var kind: Kind
    /// From 1.
    var line: Int

    var description: String {
      switch kind {
      case .begin(let byte), .end(let byte): String(UnicodeScalar(byte))
      case .colon: "the colon"
      case .comma: "the comma"
      // The text is not shown, because it may be a secret.
      case .text: "a text"
      case .word: "a word"
      }
    }
  }

  /// UTF-8, with line feeds.
  let text: [UInt8]
  private var place = 0
  private var line = 1

  init(text: [UInt8]) { self.text = text }

  /// nil at the end.
  mutating func next() throws(JSONOutline.Fault) -> Token? {
    try skipBlanksAndComments()
    guard let byte = peek() else { return nil }
    let start = line
    let kind: Token.Kind
    switch byte {
    case UInt8(ascii: "{"), UInt8(ascii: "["): kind = .begin(take())
    case UInt8(ascii: "}"), UInt8(ascii: "]"): kind = .end(take())
    case UInt8(ascii: ":"):
      _ = take()
      kind = .colon
    case UInt8(ascii: ","):
      _ = take()
      kind = .comma
    case UInt8(ascii: "\""), UInt8(ascii: "'"): kind = .text(try quoted())
    default: kind = .word(word())
    }
    return Token(kind: kind, line: start)
  }

  /// Whether a word without quotes may be a value.
  static func isValue(_ word: String) -> Bool {
    let digits = word.drop { $0 == "+" || $0 == "-" }
    return ["true", "false", "null", "Infinity", "NaN"].contains(digits)
      || digits.lowercased().hasPrefix("0x") || Double(digits) != nil
  }

  private func peek(_ distance: Int = 0) -> UInt8? {
    place + distance < text.count ? text[place + distance] : nil
  }

  private mutating func take() -> UInt8 {
    defer { place += 1 }
    if text[place] == UInt8(ascii: "\n") { line += 1 }
    return text[place]
  }

  private mutating func skipBlanksAndComments() throws(JSONOutline.Fault) {
    while let byte = peek() {
      if Self.isBlank(byte) {
        _ = take()
      } else if byte == UInt8(ascii: "/"), peek(1) == UInt8(ascii: "/") {
        while let next = peek(), next != UInt8(ascii: "\n") { _ = take() }
      } else if byte == UInt8(ascii: "/"), peek(1) == UInt8(ascii: "*") {
        try skipBlock()
      } else {
        return
      }
    }
  }

  private mutating func skipBlock() throws(JSONOutline.Fault) {
    let start = line
    place += 2
    while peek() != UInt8(ascii: "*") || peek(1) != UInt8(ascii: "/") {
      guard peek() != nil else {
        throw JSONOutline.Fault(line: start, reason: "the comment that begins here has no end")
      }
      _ = take()
    }
    place += 2
  }

  private mutating func quoted() throws(JSONOutline.Fault) -> String {
    let start = line
    let quote = take()
    let begin = place
    while let byte = peek(), byte != quote {
      if take() == UInt8(ascii: "\\"), peek() != nil { _ = take() }
    }
    guard peek() != nil else {
      throw JSONOutline.Fault(line: start, reason: "the text that begins here has no end")
    }
    defer { _ = take() }
    return String(decoding: text[begin..<place], as: UTF8.self)
  }

  private mutating func word() -> String {
    let begin = place
    // A slash that begins no comment is a word, too, so that every call makes progress.
    repeat {
      _ = take()
    } while peek().map { !Self.isBlank($0) && !Self.delimiters.contains($0) }
      ?? false
    return String(decoding: text[begin..<place], as: UTF8.self)
  }

  private static let delimiters = Array("{}[]:,\"'/".utf8)

  private static func isBlank(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: " ") || (9...13).contains(byte)
  }
}
