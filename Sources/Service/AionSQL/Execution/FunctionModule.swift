import CSQLite

/// Registers our functions, aggregates and collation with SQLite.
enum FunctionModule {
  private final class Function {
    let isStrict: Bool
    let body: ScalarFunction.Body
    unowned let context: ReadContext

    init(_ isStrict: Bool, _ body: @escaping ScalarFunction.Body, _ context: ReadContext) {
      self.isStrict = isStrict
      self.body = body
      self.context = context
    }

    func call(_ values: [SQLValue], _ result: OpaquePointer?) {
      if context.isOver() { return sqlite3_result_error_code(result, SQLITE_INTERRUPT) }
      if isStrict, values.contains(.null) { return sqlite3_result_null(result) }
      do throws(PostgresError) {
        SQLite.give(try body(context, values), to: result)
      } catch {
        context.failure = error
        sqlite3_result_error(result, error.message, -1)
      }
    }
  }

  static func register(on database: OpaquePointer, _ context: ReadContext) {
    let flags = SQLITE_UTF8 | SQLITE_DETERMINISTIC
    for (name, isStrict, body) in ScalarFunction.registered {
      let function = Unmanaged.passRetained(Function(isStrict, body, context)).toOpaque()
      sqlite3_create_function_v2(
        database, name, -1, flags, function,
        { result, count, values in
          guard let data = sqlite3_user_data(result) else { return }
          Unmanaged<Function>.fromOpaque(data).takeUnretainedValue()
            .call(SQLite.values(count, values), result)
        }, nil, nil,
        { if let data = $0 { Unmanaged<Function>.fromOpaque(data).release() } })
    }
    sqlite3_create_collation_v2(
      database, arrayOrder, SQLITE_UTF8, Unmanaged.passUnretained(context).toOpaque(),
      { owner, count, left, otherCount, right in
        guard let owner,
          !Unmanaged<ReadContext>.fromOpaque(owner).takeUnretainedValue().isOver()
        else { return 0 }
        return FunctionModule.compare(
          UnsafeRawBufferPointer(start: left, count: Int(count)),
          UnsafeRawBufferPointer(start: right, count: Int(otherCount)))
      }, nil)
    registerSums(on: database, context)
    for (name, end) in aggregates {
      let owner = Unmanaged.passUnretained(context).toOpaque()
      sqlite3_create_function_v2(
        database, ScalarFunction.sqliteName(name), -1, SQLITE_UTF8, owner, nil,
        { result, count, values in
          guard let known = SQLite.state(of: result, creating: Collection.init) else { return }
          let size = known.add(SQLite.values(count, values))
          guard let context = SQLite.context(of: result) else { return }
          context.collected += size
          if context.collected > ReadContext.mostCollected { sqlite3_result_error_nomem(result) }
        }, end, nil)
    }
  }

  /// The collation by which arrays are compared.
  static let arrayOrder = "aion_arrays"

  /// Compares by elements, then by length. SQLite would compare the JSON texts.
  private static func compare(
    _ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer
  ) -> Int32 {
    let lists = [left, right].map { JSONList.values(of: String(decoding: $0, as: UTF8.self)) ?? [] }
    guard let (one, other) = zip(lists[0], lists[1]).first(where: { $0 != $1 }) else {
      return Int32((lists[0].count - lists[1].count).signum())
    }
    return SQLValue.precedes(one, other) ? -1 : 1
  }

  private static let aggregates: [(String, @convention(c) (OpaquePointer?) -> Void)] = [
    ("array_agg", { finish($0) { $0.array() } }),
    ("string_agg", { finish($0) { $0.text() } }),
    ("only", { finish($0) { collection throws(PostgresError) in try collection.only() } }),
  ]

  private static func finish(
    _ result: OpaquePointer?, _ value: (Collection) throws(PostgresError) -> SQLValue
  ) {
    // An aggregate of no rows is null.
    guard let collection: Collection = SQLite.state(of: result) else {
      return sqlite3_result_null(result)
    }
    defer { Unmanaged.passUnretained(collection).release() }
    SQLite.context(of: result)?.collected -= collection.size
    do throws(PostgresError) { SQLite.give(try value(collection), to: result) } catch {
      SQLite.fail(result, with: error)
    }
  }
}

/// The inputs of an aggregate that keeps all of them. Each row is: value, separator, directions,
/// sort keys. Directions are `!` for distinct, then `a` or `d` for each key, in upper case if the
/// position of nulls is reversed.
private final class Collection {
  private var rows: [[SQLValue]] = []
  /// An estimate, in bytes.
  private(set) var size = 0

  /// - Returns: The growth in bytes.
  func add(_ row: [SQLValue]) -> Int {
    rows.append(row)
    let length = row.reduce(64) { $0 + 16 + ($1.text?.utf8.count ?? 0) }
    size += length
    return length
  }

  /// Applies `ORDER BY` and `DISTINCT`.
  private var sorted: [[SQLValue]] {
    var directions = (rows.first.flatMap { $0.count > 2 ? $0[2].text : nil } ?? "")[...]
    let isDistinct = directions.first == "!"
    if isDistinct { directions.removeFirst() }
    // `DISTINCT` without sort keys sorts by the value.
    let keys = isDistinct && directions.isEmpty ? [(0, "a")] : Array(zip(3..., directions))
    guard !keys.isEmpty else { return rows }
    var sorted = rows
    sorted.sort { left, right in
      for (place, direction) in keys where left[place] != right[place] {
        if left[place] == .null || right[place] == .null {
          return (left[place] == .null) == "Ad".contains(direction)
        }
        return SQLValue.precedes(left[place], right[place]) == "aA".contains(direction)
      }
      return false
    }
    guard isDistinct else { return sorted }
    var seen: Set<[SQLValue]> = []
    return sorted.filter { seen.insert(Array($0.prefix(2))).inserted }
  }

  func array() -> SQLValue { SQLValue(JSONList.text(of: sorted.map { $0[0] })) }

  /// Each value but the first is preceded by its own separator.
  func text() -> SQLValue {
    var text = ""
    var isEmpty = true
    for row in sorted {
      guard let next = row[0].text else { continue }
      if !isEmpty { text += row[1].text ?? "" }
      text += next
      isEmpty = false
    }
    return isEmpty ? .null : .text(text)
  }

  func only() throws(PostgresError) -> SQLValue {
    guard rows.count == 1 else {
      throw PostgresError(
        .cardinalityViolation, "more than one row returned by a subquery used as an expression")
    }
    return rows[0][0]
  }
}
