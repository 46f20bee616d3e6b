// Statements that read tables.

extension Parser {
  /// `DECLARE name [options] CURSOR [options] FOR query`
  mutating func declaration() throws(PostgresError) -> Statement {
    advance()
    let name = try name()
    var isBinary = false
    repeat {
      if accept("binary") { isBinary = true }
    } while accept("no") || accept("scroll") || accept("insensitive") || accept("asensitive")
    try expect("cursor")
    var isHeld = false
    if accept("with") {
      isHeld = true
      try expect("hold")
    }
    if accept("without") { try expect("hold") }
    try expect("for")
    return .declare(name, try query(), isHeld: isHeld, isBinary: isBinary)
  }

  /// `FETCH [FORWARD] [n | ALL] [FROM | IN] name`
  mutating func fetch() throws(PostgresError) -> Statement {
    advance()
    var count: Int? = 1
    let isForward = accept("forward")
    if accept("all") {
      count = nil
    } else if case .number = token.kind {
      count = try wholeNumber()
    } else if !isForward, accept("next") {
      count = 1
    } else if isAt("prior") || isAt("first") || isAt("last") || isAt("absolute") || isAt("relative")
      || isAt("backward") || isAt(sign: "-")
    {
      throw PostgresError("55000", "cursor can only scan forward", position: token.place)
    }
    _ = accept("from") || accept("in")
    return .fetch(try name(), count)
  }

  /// `COPY (query) TO STDOUT [[WITH] (options)]`, or a table name in place of the query.
  mutating func copy() throws(PostgresError) -> Statement {
    let (place, table) = (token.place, tableAhead)
    advance()
    let query = try isAt(sign: "(") && isQuery(at: 1) ? subquery() : copiedTable()
    guard accept("to") else { throw .readOnly("COPY FROM", table, at: place) }
    guard accept("stdout") else {
      throw PostgresError(
        .insufficientPrivilege, "COPY writes to STDOUT only", hint: "\\copy in psql writes a file.",
        position: place)
    }
    _ = accept("with")
    var format = CopyFormat()
    let isList = accept(sign: "(")
    while !isAtEnd, !isAt(sign: ";"), !isAt(sign: ")") {
      try copyOption(&format)
      if isList { _ = accept(sign: ",") }
    }
    if isList { try expect(sign: ")") }
    return .copy(query, format)
  }

  private mutating func copiedTable() throws(PostgresError) -> SelectQuery {
    let place = token.place
    let (schema, name) = try tableName()
    var select = Select(items: [.all(of: nil, place: place)])
    if accept(sign: "(") {
      select.items = []
      repeat {
        let place = token.place
        select.items.append(.expression(.column([try self.name()], place: place), name: nil))
      } while accept(sign: ",")
      try expect(sign: ")")
    }
    select.tables = [.table(schema: schema, name: name, alias: nil, place: place)]
    return SelectQuery(body: .select(select))
  }

  private mutating func copyOption(_ format: inout CopyFormat) throws(PostgresError) {
    if accept("format") {
      guard let name = optionValue, ["csv", "text"].contains(name) else { throw Self.noFormat }
      advance()
      return format.isCSV = name == "csv"
    }
    if isAt("binary") { throw Self.noFormat }
    if accept("csv") { return format.isCSV = true }
    if accept("header") {
      let truth = optionValue.flatMap { Self.truths[$0] }
      if truth != nil { advance() }
      format.hasHeader = truth ?? true
    } else if accept("delimiter") {
      _ = accept("as")
      let text = try string()
      guard text.utf8.count == 1, let character = text.first else {
        throw PostgresError.notOffered("COPY delimiter must be a single one-byte character")
      }
      format.delimiter = character
    } else if accept("null") {
      _ = accept("as")
      format.null = try string()
    } else if accept("encoding") {
      guard ["utf8", "utf-8", "utf_8", "unicode"].contains(optionValue ?? "") else {
        throw notOffered("COPY in an encoding other than UTF8")
      }
      advance()
    } else if accept("quote") || accept("escape") {
      _ = accept("as")
      guard token.kind == .string("\"") else {
        throw notOffered("COPY with a QUOTE or ESCAPE other than \"")
      }
      advance()
    } else if case .word(let word) = token.kind, Self.otherCopyOptions.contains(word) {
      throw notOffered("COPY with \(word.uppercased())")
    } else {
      throw unexpected()
    }
  }

  /// The current token in lower case. Option values may be quoted or not.
  private var optionValue: String? {
    switch token.kind {
    case .word(let text), .name(let text), .string(let text), .number(let text): text.asciiSmall
    default: nil
    }
  }

  private static let noFormat = PostgresError.notOffered(
    "COPY writes text and csv here",
    hint: "ADBC reads without COPY when adbc.postgresql.use_copy is false.")
  private static let truths = [
    "true": true, "on": true, "1": true, "false": false, "off": false, "0": false,
  ]
  private static let otherCopyOptions = [
    "force", "force_quote", "force_not_null", "force_null", "freeze", "oids",
  ]
}
