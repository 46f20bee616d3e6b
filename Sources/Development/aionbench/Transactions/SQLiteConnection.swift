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
    var statement = statements[text]
    if statement == nil {
      sqlite3_prepare_v2(database, text, -1, &statement, nil)
      statements[text] = statement
    }
    defer { sqlite3_reset(statement) }
    let transient = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
    for (place, value) in values.enumerated() {
      sqlite3_bind_blob(statement, Int32(place + 1), value, Int32(value.count), transient)
    }
    switch sqlite3_step(statement) {
    case SQLITE_DONE: return []
    case SQLITE_ROW:
      let start = sqlite3_column_blob(statement, 0)
      return Array(
        UnsafeRawBufferPointer(start: start, count: Int(sqlite3_column_bytes(statement, 0))))
    default: throw BenchmarkFailure("\(text): \(String(cString: sqlite3_errmsg(database)))")
    }
  }
}
