import CSQLite

/// A connection with WAL and `synchronous=FULL`, which prepares each statement once.
final class SQLiteConnection {
  private var database: OpaquePointer?
  private var statements: [String: OpaquePointer] = [:]

  init(at path: String) throws {
    guard sqlite3_open(path, &database) == SQLITE_OK else {
      throw BenchmarkFailure("SQLite cannot open \(path)")
    }
    try run("PRAGMA journal_mode=WAL")
    try run("PRAGMA synchronous=FULL")
  }

  deinit {
    for statement in statements.values { sqlite3_finalize(statement) }
    sqlite3_close(database)
  }

  /// - Returns: The first value of the first row.
  @discardableResult
  func run(_ text: String, _ values: [UInt8]...) throws -> [UInt8] {
    let statement = statement(text, with: values)
    defer { sqlite3_reset(statement) }
    return try step(statement, of: text) ? Array(Row(statement: statement)[0]) : []
  }

  func forEachRow(
    of text: String, _ values: [UInt8]..., limit: Int = .max, _ body: (Row) throws -> Void
  ) throws {
    let statement = statement(text, with: values)
    defer { sqlite3_reset(statement) }
    for _ in 0..<limit {
      guard try step(statement, of: text) else { return }
      try body(Row(statement: statement))
    }
  }

  /// A statement whose values the caller binds, and then runs with `forEachStep`.
  func prepared(_ text: String) -> Row { Row(statement: statement(text, with: [])) }

  func forEachStep(of row: Row, _ body: () throws -> Void) throws {
    defer { sqlite3_reset(row.statement) }
    while try step(row.statement, of: "a prepared statement") { try body() }
  }

  private func statement(_ text: String, with values: [[UInt8]]) -> OpaquePointer? {
    var statement = statements[text]
    if statement == nil {
      sqlite3_prepare_v2(database, text, -1, &statement, nil)
      statements[text] = statement
    }
    for (place, value) in values.enumerated() {
      value.withUnsafeBytes { Row(statement: statement).bind($0, at: Int32(place + 1)) }
    }
    return statement
  }

  /// - Returns: Whether there is a row.
  private func step(_ statement: OpaquePointer?, of text: String) throws -> Bool {
    switch sqlite3_step(statement) {
    case SQLITE_DONE: return false
    case SQLITE_ROW: return true
    default: throw BenchmarkFailure("\(text): \(String(cString: sqlite3_errmsg(database)))")
    }
  }
}

extension SQLiteConnection {
  /// The current row of a statement. SQLite owns its bytes, which are valid until the next step.
  struct Row {
    fileprivate let statement: OpaquePointer?

    subscript(column: Int32) -> UnsafeRawBufferPointer {
      let start = sqlite3_column_blob(statement, column)
      return UnsafeRawBufferPointer(
        start: start, count: Int(sqlite3_column_bytes(statement, column)))
    }

    func integer(at column: Int32) -> Int { Int(sqlite3_column_int64(statement, column)) }
    func real(at column: Int32) -> Double { sqlite3_column_double(statement, column) }
    func text(at column: Int32) -> String { String(decoding: self[column], as: UTF8.self) }

    func bind(_ number: Int, at place: Int32) {
      sqlite3_bind_int64(statement, place, Int64(number))
    }
    func bind(_ number: Double, at place: Int32) { sqlite3_bind_double(statement, place, number) }

    func bind(_ text: String, at place: Int32) {
      var text = text
      text.withUTF8 { bind(UnsafeRawBufferPointer($0), at: place) }
    }

    func bind(_ bytes: UnsafeRawBufferPointer, at place: Int32) {
      let transient = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
      sqlite3_bind_blob(statement, place, bytes.baseAddress, Int32(bytes.count), transient)
    }
  }
}
