/// A recursive-descent parser of PostgreSQL's statements.
package struct Parser {
  private let text: String
  private let tokens: [Token]
  private var index = 0
  /// The current nesting depth of expressions and queries.
  var depth = 0
  let stack = StackGauge()

  static let deepest = 100

  init(_ text: String) throws(PostgresError) {
    self.text = text
    do throws(PostgresError) { tokens = try Lexer.tokens(of: text) } catch {
      throw error.located(in: text)
    }
  }

  /// Parses statements separated by semicolons.
  package static func statements(of text: String) throws(PostgresError) -> [Statement] {
    var parser = try Parser(text)
    var statements: [Statement] = []
    do throws(PostgresError) {
      while true {
        while parser.accept(sign: ";") {}
        if parser.isAtEnd { return statements }
        statements.append(try parser.statement())
        guard parser.isAtEnd || parser.isAt(sign: ";") else { throw parser.unexpected() }
      }
    } catch {
      throw error.located(in: text)
    }
  }

  // MARK: - Tokens

  var token: Token { tokens[index] }

  func ahead(_ distance: Int = 1) -> Token.Kind {
    tokens[min(index + distance, tokens.count - 1)].kind
  }

  var isAtEnd: Bool { token.kind == .end }

  /// The text from the current token on.
  var rest: Substring { text[text.utf8.index(text.startIndex, offsetBy: token.place)...] }

  mutating func advance() { if index + 1 < tokens.count { index += 1 } }

  func isAt(_ words: String...) -> Bool {
    for (place, word) in words.enumerated() where ahead(place) != .word(word) { return false }
    return true
  }

  func isAt(sign: String) -> Bool { token.kind == .sign(sign) }

  /// Consumes these words if they come next.
  mutating func accept(_ words: String...) -> Bool {
    for (place, word) in words.enumerated() where ahead(place) != .word(word) { return false }
    for _ in words { advance() }
    return true
  }

  mutating func accept(sign: String) -> Bool {
    guard isAt(sign: sign) else { return false }
    advance()
    return true
  }

  mutating func expect(_ words: String...) throws(PostgresError) {
    for word in words { guard accept(word) else { throw unexpected() } }
  }

  mutating func expect(sign: String) throws(PostgresError) {
    guard accept(sign: sign) else { throw unexpected() }
  }

  /// Consumes an identifier. A reserved word must be quoted.
  mutating func name() throws(PostgresError) -> String {
    switch token.kind {
    case .name(let name):
      advance()
      return name
    case .word(let word) where !Keywords.reserved.contains(word):
      advance()
      return word
    default: throw unexpected()
    }
  }

  mutating func string() throws(PostgresError) -> String {
    guard case .string(let text) = token.kind else { throw unexpected() }
    advance()
    return text
  }

  mutating func wholeNumber() throws(PostgresError) -> Int {
    let isNegative = accept(sign: "-")
    guard case .number(let digits) = token.kind, let number = Int(digits) else {
      throw unexpected()
    }
    try checkEnd(ofNumber: digits)
    advance()
    return isNegative ? -number : number
  }

  /// Refuses `0x10`, which would otherwise parse as 0 with the alias `x10`.
  func checkEnd(ofNumber digits: String) throws(PostgresError) {
    let next = tokens[min(index + 1, tokens.count - 1)]
    guard case .word = next.kind, next.place == token.place + digits.utf8.count else { return }
    throw PostgresError(
      .syntaxError, "trailing junk after numeric literal at or near \"\(digits)\"",
      position: token.place)
  }

  /// The refusal of valid SQL that begins at the current token.
  func notOffered(_ what: String, hint: String? = nil) -> PostgresError {
    PostgresError(
      .featureNotSupported, "\(what) is not offered here", hint: hint, position: token.place)
  }

  func unexpected() -> PostgresError {
    if isAtEnd {
      return PostgresError(.syntaxError, "syntax error at end of input", position: token.place)
    }
    // Copies only a prefix: the parser also creates this error each time it backtracks.
    let length = tokens[min(index + 1, tokens.count - 1)].place - token.place
    let word = String(decoding: rest.utf8.prefix(min(length, 240)), as: UTF8.self)
    let shown = word.prefix { !$0.isWhitespace }.prefix(60)
    return PostgresError(
      .syntaxError, "syntax error at or near \"\(shown)\"", position: token.place)
  }
}

enum Keywords {
  /// Words that are identifiers only when quoted.
  static let reserved: Set<String> = Set(
    """
    all and any array as asc both case cast check collate column constraint create cross \
    current_catalog current_date current_role current_time current_timestamp current_user \
    default deferrable desc distinct do else end except false fetch for foreign from full grant \
    group having ilike in initially inner intersect into is isnull join lateral leading left \
    like limit localtime localtimestamp natural not notnull null offset on only or order outer \
    placing primary references returning right select session_user similar some symmetric table \
    then to trailing true union unique user using variadic when where window with
    """.split(separator: " ").map(String.init))

  /// Words that `quote_ident` quotes, although some are valid identifiers without quotes.
  static let quoted: Set<String> = reserved.union(
    """
    analyse analyze asymmetric authorization between bigint binary bit boolean char character \
    coalesce collation concurrently current_schema dec decimal exists extract float freeze \
    greatest grouping inout int integer interval least national nchar none normalize nullif \
    numeric out overlaps overlay position precision real row setof smallint substring \
    tablesample time timestamp treat trim values varchar verbose xmlattributes \
    xmlconcat xmlelement xmlexists xmlforest xmlnamespaces xmlparse xmlpi xmlroot xmlserialize \
    xmltable
    """.split(separator: " ").map(String.init))
}
