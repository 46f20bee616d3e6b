/// Parses one JSON value by recursive descent. `ParsedJSON` has the ways in.
struct JSONParser {
  enum Source: String {
    /// Strict JSON.
    case line
    /// JSON5.
    case file
  }

  private let bytes: ArraySlice<UInt8>
  private let source: Source
  private let deepest: Int
  private var place: Int
  private var line = 1
  private var hasComments = false

  init(_ bytes: ArraySlice<UInt8>, source: Source, deepest: Int) {
    self.bytes = bytes
    self.source = source
    self.deepest = deepest
    place = bytes.startIndex
  }

  mutating func document() throws(JSONFault) -> ParsedJSON {
    var root = try value(depth: 0)
    guard try next() == nil else { throw missing("the end of the \(source.rawValue)") }
    root.hasComments = hasComments
    return root
  }

  private mutating func value(depth: Int) throws(JSONFault) -> ParsedJSON {
    guard let byte = try next() else { throw missing("a value") }
    let start = line
    let content: ParsedJSON.Content
    switch byte {
    case UInt8(ascii: "["), UInt8(ascii: "{"):
      guard depth < deepest else { throw fault("lists and objects are more than \(deepest) deep") }
      place += 1
      content = byte == UInt8(ascii: "[") ? try list(depth + 1) : try object(depth + 1)
    case _ where isQuote(byte): content = .text(try text())
    case _ where Self.isDelimiter(byte): throw missing("a value")
    default: content = try literal()
    }
    return ParsedJSON(content: content, line: start)
  }

  private mutating func list(_ depth: Int) throws(JSONFault) -> ParsedJSON.Content {
    var elements: [ParsedJSON] = []
    while try hasMore(before: "]", isFirst: elements.isEmpty) {
      elements.append(try value(depth: depth))
    }
    return .list(elements)
  }

  private mutating func object(_ depth: Int) throws(JSONFault) -> ParsedJSON.Content {
    var members: [ParsedJSON.Member] = []
    while try hasMore(before: "}", isFirst: members.isEmpty) {
      guard let byte = try next(), isQuote(byte) || source == .file && !Self.isDelimiter(byte)
      else { throw missing(source == .file || members.isEmpty ? "a key or }" : "a key") }
      let start = line
      let name = isQuote(byte) ? try text() : word()
      guard try take(":") else { throw missing("a colon") }
      members.append(ParsedJSON.Member(name: name, line: start, value: try value(depth: depth)))
    }
    return .object(members)
  }

  /// Takes the comma before an element or member, or the end of their list or object.
  private mutating func hasMore(
    before end: Unicode.Scalar, isFirst: Bool
  ) throws(JSONFault) -> Bool {
    if try take(end) { return false }
    if isFirst { return true }
    guard try take(",") else { throw missing("a comma or \(end)") }
    return source == .line ? true : try !take(end)
  }
}

// MARK: - Words

extension JSONParser {
  private mutating func literal() throws(JSONFault) -> ParsedJSON.Content {
    let start = place
    switch word() {
    case "null": return .null
    case "true": return .flag(true)
    case "false": return .flag(false)
    case let word where isNumber(bytes[start..<place]): return .number(word)
    default: throw fault("a text stands in quotes, a word here is no value", at: start)
    }
  }

  private mutating func word() -> String {
    let start = place
    // It may begin with a slash that begins no comment. A later slash ends it.
    place += 1
    while let byte = peek, !isBlank(byte), !Self.isDelimiter(byte), byte != UInt8(ascii: "/") {
      place += 1
    }
    return String(decoding: bytes[start..<place], as: UTF8.self)
  }

  private func isNumber(_ word: ArraySlice<UInt8>) -> Bool {
    var rest = word
    func take(_ letters: String) -> Bool {
      guard let first = rest.first, letters.utf8.contains(first) else { return false }
      rest.removeFirst()
      return true
    }
    func takeDigits(radix: UInt8 = 10) -> Int {
      let count = rest.prefix { Self.digit($0) < radix }.count
      rest.removeFirst(count)
      return count
    }
    _ = take(source == .file ? "+-" : "-")
    if source == .file, rest.elementsEqual("Infinity".utf8) || rest.elementsEqual("NaN".utf8) {
      return true
    }
    let isZero = take("0")
    if isZero, source == .file, take("xX") { return takeDigits(radix: 16) > 0 && rest.isEmpty }
    let hasWhole = isZero || takeDigits() > 0
    let fraction: Int? = take(".") ? takeDigits() : nil
    guard source == .file ? hasWhole || (fraction ?? 0) > 0 : hasWhole && fraction != 0 else {
      return false
    }
    guard take("eE") else { return rest.isEmpty }
    _ = take("+-")
    return takeDigits() > 0 && rest.isEmpty
  }

  /// The value of a hexadecimal digit; 16 for any other byte.
  private static func digit(_ byte: UInt8) -> UInt8 {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
    default: 16
    }
  }
}

// MARK: - Texts

extension JSONParser {
  private mutating func text() throws(JSONFault) -> String {
    let start = place
    place += 1
    let plain = bytes[place...].prefix { Self.isPlain($0, between: bytes[start]) }
    place = plain.endIndex
    if peek == bytes[start] {
      place += 1
      return String(decoding: plain, as: UTF8.self)
    }
    var text: [UInt8] = []
    // Enough for most texts, without taking much for each one of a long line.
    text.reserveCapacity(plain.count + min(bytes.endIndex - place, 256))
    text += plain
    while let byte = peek, byte != UInt8(ascii: "\n") {
      guard byte >= 0x20 else { throw fault("a control character in a text must be an escape") }
      place += 1
      if byte == bytes[start] {
        if text.allSatisfy({ $0 < 0x80 }) { return String(decoding: text, as: UTF8.self) }
        if let string = String(validating: text, as: UTF8.self) { return string }
        throw fault("text that is not UTF-8", at: start)
      }
      guard byte == UInt8(ascii: "\\") else {
        text.append(byte)
        continue
      }
      UTF8.encode(try escape()) { text.append($0) }
    }
    throw fault("the text that begins here has no end", at: start)
  }

  /// Whether the byte is ASCII, and stands for itself between these quotes.
  private static func isPlain(_ byte: UInt8, between quote: UInt8) -> Bool {
    byte >= 0x20 && byte < 0x80 && byte != quote && byte != UInt8(ascii: "\\")
  }

  /// The character that the bytes after a backslash stand for.
  private mutating func escape() throws(JSONFault) -> Unicode.Scalar {
    let (start, letter) = (place - 1, Unicode.Scalar(peek ?? 0))
    place += 1
    switch letter {
    case "\"", "\\", "/": return letter
    case "b": return "\u{8}"
    case "f": return "\u{C}"
    case "n": return "\n"
    case "r": return "\r"
    case "t": return "\t"
    case "u": return try unicodeEscape(at: start)
    case "x" where source == .file: return Unicode.Scalar(UInt8(try hexadecimal(digits: 2)))
    case "'" where source == .file: return letter
    case "\n" where source == .file:
      line += 1
      return letter
    default: throw fault(#"an unknown escape; write a backslash as \\"#, at: start)
    }
  }

  /// Takes the digits after `\u`, and a second escape if the first one is half a surrogate pair.
  private mutating func unicodeEscape(at start: Int) throws(JSONFault) -> Unicode.Scalar {
    var units = [try hexadecimal(digits: 4)]
    if UTF16.isLeadSurrogate(units[0]), skip(#"\u"#) { units.append(try hexadecimal(digits: 4)) }
    guard let scalar = String(validating: units, as: UTF16.self)?.unicodeScalars.first else {
      throw fault("half a surrogate pair", at: start)
    }
    return scalar
  }

  private mutating func hexadecimal(digits count: Int) throws(JSONFault) -> UInt16 {
    let digits = bytes[place...].prefix(count).map(Self.digit)
    guard digits.count == count, !digits.contains(16) else {
      throw fault("the escape needs \(count) hexadecimal digits")
    }
    place += count
    return digits.reduce(0) { $0 << 4 | UInt16($1) }
  }
}

// MARK: - Between values

extension JSONParser {
  private var peek: UInt8? { place < bytes.endIndex ? bytes[place] : nil }

  /// Skips blanks and comments, and returns the byte after them.
  private mutating func next() throws(JSONFault) -> UInt8? {
    while let byte = peek {
      if isBlank(byte) {
        step()
      } else if source == .file, skip("//") {
        hasComments = true
        while peek != nil, peek != UInt8(ascii: "\n") { step() }
      } else if source == .file, skip("/*") {
        hasComments = true
        let start = place - 2
        while !skip("*/") {
          guard peek != nil else {
            throw fault("the comment that begins here has no end", at: start)
          }
          step()
        }
      } else {
        return byte
      }
    }
    return nil
  }

  private mutating func step() {
    if peek == UInt8(ascii: "\n") { line += 1 }
    place += 1
  }

  private mutating func skip(_ text: String) -> Bool {
    guard bytes[place...].starts(with: text.utf8) else { return false }
    place += text.utf8.count
    return true
  }

  private mutating func take(_ sign: Unicode.Scalar) throws(JSONFault) -> Bool {
    guard try next() == UInt8(ascii: sign) else { return false }
    place += 1
    return true
  }

  private func isBlank(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case " ", "\t", "\n", "\r": true
    case "\u{B}", "\u{C}": source == .file
    default: false
    }
  }

  private func isQuote(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") && source == .file
  }

  private static func isDelimiter(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "{", "}", "[", "]", ":", ",", "\"": true
    default: false
    }
  }
}

// MARK: - Faults

extension JSONParser {
  private func missing(_ expected: String) -> JSONFault {
    guard let byte = peek else {
      return fault("the \(source.rawValue) ends, and \(expected) is missing")
    }
    let found =
      switch byte {
      case UInt8(ascii: ":"): "the colon"
      case UInt8(ascii: ","): "the comma"
      case _ where isQuote(byte): "a text"
      default: Self.isDelimiter(byte) ? String(Unicode.Scalar(byte)) : "a word"
      }
    return fault("\(expected) is missing before \(found)")
  }

  private func fault(_ reason: String, at start: Int? = nil) -> JSONFault {
    let before = bytes[..<(start ?? place)]
    let lineStart = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? before.startIndex
    return JSONFault(
      line: 1 + before.count { $0 == UInt8(ascii: "\n") }, column: before.endIndex - lineStart + 1,
      reason: reason)
  }
}
