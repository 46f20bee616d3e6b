import CSQLite

/// One statement on its own SQLite connection. The database is in memory and empty, apart from our
/// relations and functions.
final class QueryRun {
  private let database: OpaquePointer
  private let statement: OpaquePointer
  private let columns: [ResultColumn]
  /// The range of each integer column's type.
  private let ranges: [ClosedRange<Int64>?]
  private let context: ReadContext
  private let cancellation: Cancellation

  /// The bytes that aggregates hold outside SQLite.
  var collected: Int { context.collected }

  /// In bytes.
  static let longestValue = 16 << 20

  init(
    _ query: CompiledQuery, _ values: [SQLValue], _ context: ReadContext,
    _ cancellation: Cancellation
  ) throws(PostgresError) {
    self.context = context
    self.cancellation = cancellation
    context.cancellation = cancellation
    columns = query.columns
    ranges = columns.map { $0.type.kind == .integer ? $0.type.range : nil }
    var opened: OpaquePointer?
    let flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_MEMORY | SQLITE_OPEN_NOMUTEX
    guard sqlite3_open_v2(":memory:", &opened, flags, nil) == SQLITE_OK, let database = opened
    else {
      sqlite3_close_v2(opened)
      throw PostgresError(.outOfMemory, "out of memory")
    }
    do throws(PostgresError) {
      sqlite3_limit(database, SQLITE_LIMIT_LENGTH, Int32(Self.longestValue))
      // Sorts stay in memory too.
      sqlite3_exec(database, "PRAGMA temp_store = MEMORY", nil, nil, nil)
      RelationModule.register(on: database, context)
      FunctionModule.register(on: database, context)
      let pointer = Unmanaged.passUnretained(cancellation).toOpaque()
      sqlite3_progress_handler(
        database, 2_000,
        { pointer in
          guard let pointer else { return 0 }
          let cancellation = Unmanaged<Cancellation>.fromOpaque(pointer).takeUnretainedValue()
          return cancellation.reason == nil ? 0 : 1
        }, pointer)
      statement = try Self.prepare(query.sql, on: database, context)
    } catch {
      sqlite3_close_v2(database)
      throw error
    }
    self.database = database
    for (place, value) in values.enumerated() { bind(value, at: Int32(place + 1)) }
  }

  deinit {
    sqlite3_finalize(statement)
    sqlite3_close_v2(database)
  }

  private static func prepare(
    _ sql: String, on database: OpaquePointer, _ context: ReadContext
  ) throws(PostgresError) -> OpaquePointer {
    var statement: OpaquePointer?
    let code = sqlite3_prepare_v2(database, sql, -1, &statement, nil)
    guard code == SQLITE_OK, let statement else { throw error(code, database, context) }
    return statement
  }

  private func bind(_ value: SQLValue, at place: Int32) {
    switch value {
    case .null: sqlite3_bind_null(statement, place)
    case .integer(let number): sqlite3_bind_int64(statement, place, number)
    case .real(let number): sqlite3_bind_double(statement, place, number)
    case .text(let text): sqlite3_bind_text(statement, place, text, -1, SQLite.copied)
    }
  }

  /// Translates an SQLite error into a PostgreSQL error.
  private static func error(
    _ code: Int32, _ database: OpaquePointer, _ context: ReadContext
  ) -> PostgresError {
    if let failure = context.failure {
      context.failure = nil
      return failure
    }
    let message = String(cString: sqlite3_errmsg(database))
    switch code & 0xFF {
    case SQLITE_NOMEM:
      return PostgresError(
        .outOfMemory, "out of memory", hint: "Ask for less at a time, or without ORDER BY.")
    case SQLITE_TOOBIG: return .tooLong
    case SQLITE_ERROR where message.contains("integer overflow"):
      return PostgresError(.numericValueOutOfRange, "bigint out of range")
    case SQLITE_ERROR
    where ["stack overflow", "Recursion limit", "tree is too large"].contains(where: {
      message.contains($0)
    }):
      return PostgresError(
        .statementTooComplex, "the statement is nested too deeply for SQLite: \(message)",
        hint: "Queries that are named by WITH are not nested.")
    case SQLITE_ERROR where message.contains("aggregate") || message.contains("window"):
      return PostgresError(.groupingError, message)
    default:
      return PostgresError(.featureNotSupported, "this query is not offered here: \(message)")
    }
  }

  // MARK: - Rows

  func read(
    atMost maximum: Int?, bytes: Int, as output: RowOutput
  ) throws(PostgresError) -> RowPart {
    var writer = MessageWriter()
    var part = RowPart()
    while writer.bytes.count < bytes, part.count < maximum ?? .max {
      let code = sqlite3_step(statement)
      // After a failure the array collation stops comparing, so the row may be wrong.
      if context.failure != nil { throw Self.error(code, database, context) }
      if code == SQLITE_DONE {
        part.isLast = true
        break
      }
      guard code == SQLITE_ROW else {
        if code & 0xFF == SQLITE_INTERRUPT, let reason = cancellation.reason { throw reason }
        throw Self.error(code, database, context)
      }
      try write(to: &writer, as: output)
      part.count += 1
    }
    part.bytes = writer.bytes
    return part
  }

  private func write(
    to writer: inout MessageWriter, as output: RowOutput
  ) throws(PostgresError) {
    switch output {
    case .rows(let formats):
      let start = writer.begin("D")
      writer.integer(UInt16(columns.count))
      for place in columns.indices {
        try writeValue(place, to: &writer, as: formats.format(at: place))
      }
      writer.end(start)
    case .copy(let format):
      var texts: [String?] = []
      for (place, column) in columns.enumerated() {
        let value = SQLite.value(sqlite3_column_value(statement, Int32(place)))
        texts.append(try column.type.text(of: value, in: context.style))
      }
      writer.message("d") { $0.raw(format.line(texts).utf8) }
    }
  }

  private func writeValue(
    _ place: Int, to writer: inout MessageWriter, as format: ValueFormat
  ) throws(PostgresError) {
    let stored = sqlite3_column_value(statement, Int32(place))
    // Fast path: common values are copied straight from SQLite's memory into the message.
    switch sqlite3_value_type(stored) {
    case SQLITE_NULL: return writer.null()
    case SQLITE_INTEGER where format != .binary:
      let number = sqlite3_value_int64(stored)
      if ranges[place]?.contains(number) == true { return writer.value(digitsOf: number) }
    case SQLITE_TEXT where columns[place].type.kind == .text:
      guard let text = sqlite3_value_text(stored) else { break }
      let count = Int(sqlite3_value_bytes(stored))
      return writer.value { $0.raw(UnsafeBufferPointer(start: text, count: count)) }
    default: break
    }
    let (type, value) = (columns[place].type, SQLite.value(stored))
    if format == .binary {
      let bytes = try type.binary(value)
      return writer.value { $0.raw(bytes) }
    }
    guard let text = try type.text(of: value, in: context.style) else { return writer.null() }
    writer.value { $0.raw(text.utf8) }
  }
}

/// The encoding of result rows.
package enum RowOutput: Hashable, Sendable {
  case rows([ValueFormat])
  case copy(CopyFormat)
}

/// Swift wrappers for SQLite's C interface.
enum SQLite {
  /// `SQLITE_TRANSIENT`, which makes SQLite copy the argument.
  static var copied: sqlite3_destructor_type { unsafeBitCast(-1, to: sqlite3_destructor_type.self) }

  static func value(_ value: OpaquePointer?) -> SQLValue {
    switch sqlite3_value_type(value) {
    case SQLITE_INTEGER: return .integer(sqlite3_value_int64(value))
    case SQLITE_FLOAT: return .real(sqlite3_value_double(value))
    case SQLITE_NULL: return .null
    default:
      let count = Int(sqlite3_value_bytes(value))
      guard let text = sqlite3_value_text(value) else { return .null }
      return .text(String(decoding: UnsafeBufferPointer(start: text, count: count), as: UTF8.self))
    }
  }

  static func values(
    _ count: Int32, _ values: UnsafeMutablePointer<OpaquePointer?>?
  ) -> [SQLValue] {
    (0..<Int(count)).map { value(values?[$0]) }
  }

  /// The state of an aggregate's current group. SQLite keeps the pointer; `xFinal` must release it.
  static func state<State: AnyObject>(
    of result: OpaquePointer?, creating create: (() -> State)? = nil
  ) -> State? {
    let size = create == nil ? 0 : Int32(MemoryLayout<UnsafeMutableRawPointer?>.size)
    guard let room = sqlite3_aggregate_context(result, size) else { return nil }
    let owner = room.assumingMemoryBound(to: UnsafeMutableRawPointer?.self)
    owner.pointee = owner.pointee ?? create.map { Unmanaged.passRetained($0()).toOpaque() }
    return owner.pointee.map { Unmanaged<State>.fromOpaque($0).takeUnretainedValue() }
  }

  /// The user data of an aggregate.
  static func context(of result: OpaquePointer?) -> ReadContext? {
    sqlite3_user_data(result).map { Unmanaged<ReadContext>.fromOpaque($0).takeUnretainedValue() }
  }

  static func fail(_ aggregate: OpaquePointer?, with error: PostgresError) {
    context(of: aggregate)?.failure = error
    sqlite3_result_error(aggregate, error.message, -1)
  }

  static func give(_ value: SQLValue, to result: OpaquePointer?) {
    switch value {
    case .null: sqlite3_result_null(result)
    case .integer(let number): sqlite3_result_int64(result, number)
    case .real(let number): sqlite3_result_double(result, number)
    case .text(var text):
      text.withUTF8 { bytes in
        bytes.withMemoryRebound(to: CChar.self) {
          // An empty string has no address, and a null pointer would yield NULL.
          if let start = $0.baseAddress {
            sqlite3_result_text(result, start, Int32($0.count), copied)
          } else {
            sqlite3_result_text(result, "", 0, copied)
          }
        }
      }
    }
  }
}
