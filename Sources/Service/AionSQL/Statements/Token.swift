package struct Token: Hashable, Sendable {
  package enum Kind: Hashable, Sendable {
    /// A keyword or an unquoted identifier, in lower case.
    case word(String)
    /// A quoted identifier.
    case name(String)
    case string(String)
    /// Digits, with an optional point and exponent.
    case number(String)
    case parameter(Int)
    case sign(String)
    case end
  }

  package var kind: Kind
  /// The byte offset in the text.
  package var place: Int
}

/// Splits a text into tokens by PostgreSQL's rules.
package struct Lexer {
  private let text: [UInt8]
  private var place = 0

  init(_ text: String) { self.text = Array(text.utf8) }

  /// The last token is `end`.
  package static func tokens(of text: String) throws(PostgresError) -> [Token] {
    var lexer = Lexer(text)
    var tokens: [Token] = []
    repeat { tokens.append(try lexer.next()) } while tokens.last?.kind != .end
    return tokens
  }

  private func peek(_ distance: Int = 0) -> UInt8? {
    place + distance < text.count ? text[place + distance] : nil
  }

  private mutating func next() throws(PostgresError) -> Token {
    try skipSpace()
    let start = place
    guard let first = peek() else { return Token(kind: .end, place: start) }
    let kind: Token.Kind
    switch first {
    case UInt8(ascii: "'"): kind = .string(try quoted(by: first, escapes: false))
    case UInt8(ascii: "\""):
      let name = try quoted(by: first, escapes: false)
      guard !name.isEmpty else {
        throw PostgresError(.syntaxError, "zero-length delimited identifier", position: start)
      }
      kind = .name(name)
    case UInt8(ascii: "e"), UInt8(ascii: "E"):
      kind = peek(1) == UInt8(ascii: "'") ? try escapedString() : word()
    case UInt8(ascii: "$"): kind = try afterDollar()
    case _ where first.isDigit: kind = number()
    case UInt8(ascii: ".") where peek(1)?.isDigit == true: kind = number()
    case _ where first.beginsWord: kind = word()
    default: kind = .sign(try sign())
    }
    return Token(kind: kind, place: start)
  }

  private mutating func skipSpace() throws(PostgresError) {
    while let byte = peek() {
      if byte == 0x20 || (0x09 <= byte && byte <= 0x0D) {
        place += 1
      } else if byte == UInt8(ascii: "-"), peek(1) == UInt8(ascii: "-") {
        while let byte = peek(), byte != 0x0A { place += 1 }
      } else if byte == UInt8(ascii: "/"), peek(1) == UInt8(ascii: "*") {
        try skipComment()
      } else {
        return
      }
    }
  }

  /// Comments nest.
  private mutating func skipComment() throws(PostgresError) {
    let start = place
    var depth = 0
    repeat {
      guard let byte = peek(), let next = peek(1) else {
        throw PostgresError(.syntaxError, "unterminated /* comment", position: start)
      }
      if byte == UInt8(ascii: "/"), next == UInt8(ascii: "*") {
        depth += 1
        place += 2
      } else if byte == UInt8(ascii: "*"), next == UInt8(ascii: "/") {
        depth -= 1
        place += 2
      } else {
        place += 1
      }
    } while depth > 0
  }

  private mutating func escapedString() throws(PostgresError) -> Token.Kind {
    place += 1
    return .string(try quoted(by: UInt8(ascii: "'"), escapes: true))
  }

  private mutating func quoted(by mark: UInt8, escapes: Bool) throws(PostgresError) -> String {
    let start = place
    var bytes: [UInt8] = []
    place += 1
    while let byte = peek() {
      place += 1
      if byte == mark {
        guard peek() == mark else { return String(decoding: bytes, as: UTF8.self) }
        place += 1
        bytes.append(mark)
      } else if escapes, byte == UInt8(ascii: "\\") {
        try escape(into: &bytes)
      } else {
        bytes.append(byte)
      }
    }
    let what = mark == UInt8(ascii: "'") ? "string" : "identifier"
    throw PostgresError(.syntaxError, "unterminated quoted \(what)", position: start)
  }

  private mutating func escape(into bytes: inout [UInt8]) throws(PostgresError) {
    guard let letter = peek() else { return }
    place += 1
    switch letter {
    case UInt8(ascii: "n"): bytes.append(0x0A)
    case UInt8(ascii: "t"): bytes.append(0x09)
    case UInt8(ascii: "r"): bytes.append(0x0D)
    case UInt8(ascii: "b"): bytes.append(0x08)
    case UInt8(ascii: "f"): bytes.append(0x0C)
    case UInt8(ascii: "x"), UInt8(ascii: "u"), UInt8(ascii: "U"),
      UInt8(ascii: "0")...UInt8(ascii: "7"):
      throw PostgresError.notOffered(
        "strings with characters by their numbers are not read here",
        hint: "Write the character itself.")
    default: bytes.append(letter)
    }
  }

  /// Reads `$1`, or a dollar-quoted string.
  private mutating func afterDollar() throws(PostgresError) -> Token.Kind {
    let start = place
    place += 1
    if let byte = peek(), byte.isDigit {
      let digits = take { $0.isDigit }
      guard let number = Int(digits), (1...65_535).contains(number) else {
        throw PostgresError(
          .undefinedParameter, "there is no parameter $\(digits)", position: start)
      }
      return .parameter(number)
    }
    _ = take { $0.continuesWord && $0 != UInt8(ascii: "$") }
    guard peek() == UInt8(ascii: "$") else {
      throw PostgresError(.syntaxError, "syntax error at or near \"$\"", position: start)
    }
    place += 1
    let mark = text[start..<place]
    let body = place
    while place + mark.count <= text.count {
      if text[place..<place + mark.count].elementsEqual(mark) {
        defer { place += mark.count }
        return .string(String(decoding: text[body..<place], as: UTF8.self))
      }
      place += 1
    }
    throw PostgresError(.syntaxError, "unterminated dollar-quoted string", position: start)
  }

  private mutating func take(while isPart: (UInt8) -> Bool) -> String {
    let start = place
    while let byte = peek(), isPart(byte) { place += 1 }
    return String(decoding: text[start..<place], as: UTF8.self)
  }

  private mutating func word() -> Token.Kind { .word(take { $0.continuesWord }.asciiSmall) }

  private mutating func number() -> Token.Kind {
    var digits = take { $0.isDigit }
    if peek() == UInt8(ascii: "."), peek(1) != UInt8(ascii: ".") {
      place += 1
      digits += "." + take { $0.isDigit }
    }
    let mark = place
    if let byte = peek(), byte | 0x20 == UInt8(ascii: "e") {
      place += 1
      var exponent = "e"
      if let sign = peek(), [UInt8(ascii: "+"), UInt8(ascii: "-")].contains(sign) {
        place += 1
        exponent += sign == UInt8(ascii: "-") ? "-" : ""
      }
      let power = take { $0.isDigit }
      if power.isEmpty { place = mark } else { digits += exponent + power }
    }
    return .number(digits)
  }

  private static let shortSigns = Set("+-*/%^=<>().,;:[]|&~#!@?".utf8)
  private static let signs = [
    "!~~*", "!~~", "~~*", "!~*", "->>", "#>>", "::", "!~", "~~", "~*", "<>", "!=", "<=", ">=", "||",
    "->", "#>", "@>", "<@", "&&", "<<", ">>", ":=", "=>",
  ].map { Array($0.utf8) }
  /// Operators by their first two bytes, longest first.
  private static let longSigns = Dictionary(grouping: signs) { UInt16($0[0]) << 8 | UInt16($0[1]) }

  private mutating func sign() throws(PostgresError) -> String {
    let candidates = Self.longSigns[UInt16(text[place]) << 8 | UInt16(peek(1) ?? 0)]
    if let long = candidates?.first(where: { text[place...].starts(with: $0) }) {
      place += long.count
      return String(decoding: long, as: UTF8.self)
    }
    let start = place
    let byte = text[place]
    place += 1
    guard Self.shortSigns.contains(byte) else {
      throw PostgresError(
        .syntaxError, "syntax error at or near \"\(Character(Unicode.Scalar(byte)))\"",
        position: start)
    }
    return String(decoding: [byte], as: UTF8.self)
  }
}

extension UInt8 {
  fileprivate var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }

  fileprivate var beginsWord: Bool {
    self >= 0x80 || self == UInt8(ascii: "_")
      || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20)
  }

  fileprivate var continuesWord: Bool { beginsWord || isDigit || self == UInt8(ascii: "$") }
}

extension String {
  /// Lowercases ASCII letters only.
  var asciiSmall: String {
    String(decoding: utf8.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }, as: UTF8.self)
  }
}

extension PostgresError {
  /// Converts the position from a byte offset to the 1-based character position that clients
  /// expect.
  package func located(in text: String) -> PostgresError {
    guard let position else { return self }
    var located = self
    let before = text.utf8.prefix(position)
    located.position = before.count { $0 & 0xC0 != 0x80 } + 1
    return located
  }
}
