import AionModel
package import AionSQL

/// A request to run a query, with its parameters and session state.
package struct QueryOrder: Hashable, Sendable {
  package var query: CompiledQuery
  package var values: [SQLValue] = []
  package var session: SessionView
  /// Whether the member's local state is fresh enough.
  package var isLocal: Bool
}

/// A query in progress.
struct Reading: Sendable {
  enum Purpose: Sendable {
    case select
    case copy(CopyFormat)
    /// Opens a cursor without reading rows.
    case declare(String, isHeld: Bool, formats: [ValueFormat])
    case fetch(String)
  }

  var purpose: Purpose
  var query: CompiledQuery
  var output = RowOutput.rows([])
  /// The remaining row limit, or nil for all rows.
  var left: Int?
  var count = 0
  var cursor: QueryCursor?
  /// In the extended protocol, the portal that keeps the cursor between executions.
  var portal: String?
}

extension Session {
  /// Starts a query of the simple protocol.
  mutating func read(_ statement: Statement) throws(PostgresError) -> [Action] {
    if case .fetch(let name, let count) = statement { return try fetch(count, from: name) }
    guard let tree = statement.query else { preconditionFailure("\(statement) reads nothing") }
    let query = try Compiler.compile(tree)
    guard query.parameters.isEmpty else {
      throw PostgresError(.undefinedParameter, "there is no parameter $1")
    }
    return try open(query, [], for: statement)
  }

  private mutating func open(
    _ query: CompiledQuery, _ values: [SQLValue], for statement: Statement,
    _ change: (inout Reading) -> Void = { _ in }
  ) throws(PostgresError) -> [Action] {
    try query.checkNames(in: settings.visibleSchemas)
    transaction.hasRead = true
    var reading = Reading(purpose: .select, query: query)
    switch statement {
    case .copy(_, let format):
      reading.purpose = .copy(format)
      reading.output = .copy(format)
    case .declare(let name, _, let isHeld, let isBinary):
      if !isHeld { try transaction.requireOpen("DECLARE CURSOR") }
      guard !statements.hasPortal(name) else {
        throw PostgresError(.duplicateCursor, "cursor \"\(name)\" already exists")
      }
      reading.purpose = .declare(name, isHeld: isHeld, formats: isBinary ? [.binary] : [])
    default: break
    }
    change(&reading)
    current = .reading(reading)
    return [
      .work(
        .open(QueryOrder(query: query, values: values, session: view, isLocal: settings.isLocal)))
    ]
  }

  /// Starts or resumes a portal of the extended protocol.
  mutating func execute(
    _ portal: PreparedStatements.Portal, _ name: String, _ maximum: Int
  ) throws(PostgresError) -> [Action] {
    guard let statement = portal.statement, let query = portal.query else {
      preconditionFailure("\(name) reads nothing")
    }
    let change = { (reading: inout Reading) in
      guard case .select = reading.purpose else { return }
      reading.output = .rows(portal.formats)
      reading.left = maximum == 0 ? nil : maximum
      reading.portal = name
    }
    if portal.isDone { return [.send(.commandComplete("SELECT 0"))] }
    guard let cursor = portal.cursor else {
      return try open(query, portal.values, for: statement, change)
    }
    var reading = Reading(purpose: .select, query: query, cursor: cursor)
    change(&reading)
    return next(reading)
  }

  /// - Parameter formats: The result formats of the extended protocol, which override the cursor's.
  mutating func fetch(
    _ count: Int?, from name: String, as formats: [ValueFormat] = []
  ) throws(PostgresError) -> [Action] {
    let portal = try statements.portal(name)
    guard let query = portal.query else {
      throw PostgresError(.invalidCursorName, "cursor \"\(name)\" does not exist")
    }
    if let statement = portal.statement, case .query = statement, portal.cursor == nil,
      !portal.isDone, count != 0
    {
      // The portal is bound but has not been executed.
      return try open(query, portal.values, for: statement) { reading in
        reading.purpose = .fetch(name)
        reading.output = .rows(formats)
        reading.left = count
      }
    }
    let formats = isSimple && portal.statement == nil ? portal.formats : formats
    let columns = isSimple ? [Action.send(.rowDescription(query.columns, formats: formats))] : []
    guard let cursor = portal.cursor, !portal.isDone, count != 0 else {
      return columns + [.send(.commandComplete("FETCH 0"))] + proceed()
    }
    return columns
      + next(
        Reading(
          purpose: .fetch(name), query: query, output: .rows(formats), left: count, cursor: cursor))
  }

  private mutating func next(_ reading: Reading) -> [Action] {
    guard let cursor = reading.cursor else { preconditionFailure("there is no cursor to read") }
    current = .reading(reading)
    return [.work(.read(cursor, atMost: reading.left, as: reading.output))]
  }

  // MARK: - Results

  mutating func opened(_ cursor: QueryCursor, _ reading: Reading) -> [Action] {
    var reading = reading
    reading.cursor = cursor
    switch reading.purpose {
    case .declare(let name, let isHeld, let formats):
      do throws(PostgresError) {
        try statements.declare(name, reading.query, cursor, isHeld: isHeld, formats: formats)
      } catch {
        return failed(error)
      }
      return [.send(.commandComplete("DECLARE CURSOR"))] + proceed()
    case .copy(let format):
      var actions = [Action.send(.copyOut(columns: reading.query.columns.count))]
      if format.hasHeader {
        actions.append(.send(.copyData(format.line(reading.query.columns.map(\.name)))))
      }
      return actions + next(reading)
    case .select, .fetch:
      return (isSimple ? [.send(.rowDescription(reading.query.columns, formats: []))] : [])
        + next(reading)
    }
  }

  mutating func received(_ part: RowPart, _ reading: Reading) -> [Action] {
    var reading = reading
    reading.count += part.count
    if let left = reading.left { reading.left = left - part.count }
    let rows: [Action] = part.bytes.isEmpty ? [] : [.send(.rows(part))]
    guard part.isLast || reading.left == 0 else { return rows + next(reading) }
    switch reading.purpose {
    case .copy:
      return rows + [.send(.copyDone), .send(.commandComplete("COPY \(reading.count)"))] + proceed()
    case .fetch(let name):
      if part.isLast { statements.finish(name) } else { statements.keep(reading.cursor, in: name) }
      return rows + [.send(.commandComplete("FETCH \(reading.count)"))] + proceed()
    case .select, .declare:
      guard let portal = reading.portal else {
        return rows + [.send(.commandComplete("SELECT \(reading.count)"))] + proceed()
      }
      if part.isLast {
        statements.finish(portal)
        return rows + [.send(.commandComplete("SELECT \(reading.count)"))]
      }
      statements.keep(reading.cursor, in: portal)
      return rows + [.send(.portalSuspended)]
    }
  }
}
