import AionSQL

/// The statements, portals and cursors that a session keeps.
struct PreparedStatements: Sendable {
  struct Prepared: Sendable {
    /// nil for an empty statement.
    var statement: Statement?
    /// nil unless the statement reads tables.
    var query: CompiledQuery?
    var types: [TypeID]
    /// The length of the text in bytes.
    var length: Int
  }

  /// A bound statement or a cursor. In PostgreSQL the two share one namespace.
  struct Portal: Sendable {
    var statement: Statement?
    var query: CompiledQuery?
    var values: [SQLValue] = []
    var formats: [ValueFormat] = []
    /// Set while execution is suspended.
    var cursor: QueryCursor?
    /// Whether all rows have been read.
    var isDone = false
    /// Whether it outlives the transaction.
    var isHeld = false
  }

  /// The limit on the total length of the texts, in bytes.
  private static let room = 16 << 20
  private static let most = 10_000
  /// Each portal may pin a version of the state.
  private static let mostPortals = 50

  private var prepared: [String: Prepared] = [:]
  private var portals: [String: Portal] = [:]
  private var length = 0

  // MARK: - Statements

  mutating func prepare(
    _ text: String, as name: String, _ types: [TypeID]
  ) throws(PostgresError) {
    guard name.isEmpty || prepared[name] == nil else {
      throw PostgresError(
        .duplicatePreparedStatement, "prepared statement \"\(name)\" already exists")
    }
    let found = try Parser.statements(of: text)
    guard found.count <= 1 else {
      throw PostgresError(
        .syntaxError, "cannot insert multiple commands into a prepared statement")
    }
    remove(name)
    var new = Prepared(statement: found.first, types: types, length: text.utf8.count)
    if let tree = found.first?.query {
      do throws(PostgresError) {
        let query = try Compiler.compile(tree, parameters: types)
        new.query = query
        new.types = query.parameters.map(\.id)
      } catch {
        throw error.located(in: text)
      }
    }
    guard length + new.length <= Self.room, prepared.count < Self.most else {
      throw PostgresError(
        .programLimitExceeded, "too many prepared statements", hint: "DEALLOCATE ALL drops them.")
    }
    length += new.length
    prepared[name] = new
  }

  func statement(_ name: String) throws(PostgresError) -> Prepared {
    guard let statement = prepared[name] else {
      throw PostgresError(
        .invalidStatementName, "prepared statement \"\(name)\" does not exist")
    }
    return statement
  }

  /// nil deallocates all statements.
  mutating func deallocate(_ name: String?) throws(PostgresError) {
    guard let name else {
      prepared = [:]
      length = 0
      return
    }
    _ = try statement(name)
    remove(name)
  }

  private mutating func remove(_ name: String) {
    length -= prepared.removeValue(forKey: name)?.length ?? 0
  }

  // MARK: - Portals

  mutating func bind(_ binding: Binding) throws(PostgresError) {
    let prepared = try statement(binding.statement)
    guard binding.values.count == prepared.types.count else {
      throw PostgresError(
        .protocolViolation,
        """
        bind message supplies \(binding.values.count) parameters, but prepared statement \
        "\(binding.statement)" requires \(prepared.types.count)
        """)
    }
    guard binding.portal.isEmpty || portals[binding.portal] == nil else {
      throw PostgresError(.duplicateCursor, "cursor \"\(binding.portal)\" already exists")
    }
    var portal = Portal(
      statement: prepared.statement, query: prepared.query, formats: binding.resultFormats)
    for (place, type) in (prepared.query?.parameters ?? []).enumerated() {
      portal.values.append(
        try type.value(binding.values[place], as: binding.formats.format(at: place)))
    }
    try add(portal, as: binding.portal)
  }

  private mutating func add(_ portal: Portal, as name: String) throws(PostgresError) {
    guard name.isEmpty || portals.count < Self.mostPortals else {
      throw PostgresError(.programLimitExceeded, "more than \(Self.mostPortals) cursors are open")
    }
    portals[name] = portal
  }

  func portal(_ name: String) throws(PostgresError) -> Portal {
    guard let portal = portals[name] else {
      throw PostgresError(.invalidCursorName, "portal \"\(name)\" does not exist")
    }
    return portal
  }

  func hasPortal(_ name: String) -> Bool { portals[name] != nil }

  /// Stores the cursor of a `DECLARE`.
  mutating func declare(
    _ name: String, _ query: CompiledQuery, _ cursor: QueryCursor, isHeld: Bool,
    formats: [ValueFormat]
  ) throws(PostgresError) {
    var portal = Portal(query: query, formats: formats, cursor: cursor)
    portal.isHeld = isHeld
    try add(portal, as: name)
  }

  mutating func keep(_ cursor: QueryCursor?, in name: String) { portals[name]?.cursor = cursor }

  /// Releases the version of the state once all rows have been read.
  mutating func finish(_ name: String) {
    portals[name]?.cursor = nil
    portals[name]?.isDone = true
  }

  /// nil closes all cursors.
  mutating func closeCursor(_ name: String?) throws(PostgresError) {
    guard let name else { return portals = [:] }
    guard portals.removeValue(forKey: name) != nil else {
      throw PostgresError(.invalidCursorName, "cursor \"\(name)\" does not exist")
    }
  }

  mutating func close(_ target: FrontendMessage.Target) {
    switch target {
    case .statement(let name): remove(name)
    case .portal(let name): portals[name] = nil
    }
  }

  /// Only cursors declared `WITH HOLD` survive the end of a transaction.
  mutating func removePortals() { portals = portals.filter(\.value.isHeld) }

  mutating func removeUnnamed() {
    remove("")
    portals[""] = nil
  }
}
