public import AionModel
public import AionPlane

/// The reads and writes of the closure of `atomically`.
///
/// All reads of an edit see one state of the store, together with the edit's own writes. The writes
/// are only collected, and nobody else sees them before the commit. For example, after
/// `put(6, at: "visits", in: counters)`, a `get` of that key through the edit returns 6, while
/// other tasks still read 5. If the closure throws, the 6 is never stored.
///
/// If a call of the edit throws, the transaction cannot commit, even if the closure catches the
/// error. There are two exceptions: `Refusals.invalidValue`, and a read that was cancelled. Several
/// child tasks may share the edit; their reads are made one after the other.
public final class AtomicEdit: KeyReader {
  let attempt: Attempt
  let source: TransactionSource
  /// True for an edit that may only read. Such an edit serves a read that the closure makes through
  /// the control plane, or a nested transaction.
  let isGuest: Bool

  init(of attempt: Attempt, on source: TransactionSource, isGuest: Bool) {
    self.attempt = attempt
    self.source = source
    self.isGuest = isGuest
  }

  /// Stores a value at the commit. If the transaction has read the value with `get` or `list`, the
  /// key keeps its expiry. Otherwise it becomes permanent. If you put a key several times, usually
  /// only the last value goes into the log.
  ///
  /// The put fails if it would erase a stored field, nested or not, that the type through which the
  /// transaction has read the key does not know. `Keyspace.dropping` allows that for the fields
  /// that it names. The check has these details:
  ///
  /// - A stored field whose value is `null` counts as absent, so a put may leave it out.
  /// - You may remove a field that your type knows. If you set `address` to nil, all fields inside
  ///   the address are erased, even unknown ones.
  /// - The store cannot tell which element of an array is which, because your program may have
  ///   reordered them. So if one element of `prices` has the unknown field `discount`, every put
  ///   fails in which `prices` still has an element.
  /// - Only a key that the transaction has read is protected. A put without a read replaces the
  ///   whole value, and so does a put after `delete` of that key.
  /// - A move is protected, too. If the transaction reads and deletes a key, its puts of the same
  ///   type to other keys are checked against that value.
  /// - A copy is not protected. If you read `acme` and put its value at `acme-2`, the copy has only
  ///   the fields that your type knows.
  ///
  /// - Throws: `Refusals.invalidValue`, `Refusals.overLimit`; `Refusals.unknownField` if the put
  ///   would erase an unknown field.
  public func put<Space: KeyspaceProtocol>(
    _ value: Space.Value, at key: Space.KeyArgument, in keyspace: Space
  ) throws(ClusterError) {
    try put(value, at: keyspace.storedKey(key), in: keyspace._untyped, expiry: nil, mayKeep: true)
  }

  /// The same, and the key is deleted this long after the commit. With nil, it stays.
  public func put<Space: KeyspaceProtocol>(
    _ value: Space.Value, at key: Space.KeyArgument, in keyspace: Space, ttl: Duration?
  ) throws(ClusterError) {
    try put(
      value, at: keyspace.storedKey(key), in: keyspace._untyped, expiry: ttl.map { .after($0) })
  }

  func put<Value>(
    _ value: Value, at key: MetadataKey, in keyspace: Keyspace<Value>, expiry: KeyExpiry?,
    mayKeep: Bool = false
  ) throws(ClusterError) {
    let json = try StoredJSON.encode(value, at: key)
    try step { draft throws(ClusterError) in
      let put: Command =
        mayKeep && draft.hasReadExpiring(key)
        ? .putExpiring(key.bytes, value: json, in: key.database, expiry: nil)
        : .put(key.bytes, value: json, in: key.database, expiry)
      try add(put, to: &draft)
      try draft.readValues.check(
        ReadValues.Put(key: key, json: json, type: Value.self, dropped: keyspace.droppedFields))
    }
  }

  /// Adds to an integer at the commit, as `CommandProposer.add` does. It reads nothing, so it
  /// causes no conflict. A later read of the key sees the sum, and then depends on the key.
  ///
  /// A passed bound refuses the whole transaction with `Refusals.boundPassed`.
  public func add<Space: KeyspaceProtocol>(
    _ amount: Int, to key: Space.KeyArgument, in keyspace: Space, atLeast least: Int? = nil,
    atMost most: Int? = nil, ttl: Duration? = nil
  ) throws(ClusterError) where Space.Value == Int {
    try step { draft throws(ClusterError) in
      try add(
        keyspace.addition(of: amount, to: key, atLeast: least, atMost: most, ttl: ttl), to: &draft)
    }
  }

  /// A number that the sequence has never given. It causes no conflict. If the closure runs again,
  /// it gets another number.
  nonisolated(nonsending) public func next(
    _ sequence: NumberSequence
  ) async throws(ClusterError) -> Int {
    let drawn: TransactionSource.Drawn
    do { drawn = try await source.draw(from: sequence) } catch {
      if error != .cancelled { try attempt.refuse(error) }
      throw error
    }
    guard let log = drawn.log else { return drawn.number }
    await attempt.beginRead(isOwn: !isGuest)
    defer { attempt.endRead(isOwn: !isGuest) }
    try step { _ throws(ClusterError) in try source.keep(to: log) }
    return drawn.number
  }

  /// Removes a key at the commit, if it exists.
  public func delete<Space: KeyspaceProtocol>(
    _ key: Space.KeyArgument, from keyspace: Space
  ) throws(ClusterError) {
    let key = keyspace.storedKey(key)
    try apply(.deleteMetadata(key.bytes, in: key.database))
  }

  /// Adds a command to the commit, such as `upsertRole` or `dropKeeping`. If the catalog refuses
  /// it, a later read or the commit throws that refusal.
  ///
  /// - Throws: `Refusals.overLimit`; `Refusals.invalidArgument` for `check` and `applyOnce`.
  public func apply(_ command: Command) throws(ClusterError) {
    try step { draft throws(ClusterError) in try add(command, to: &draft) }
  }
}

// MARK: - The catalog

extension AtomicEdit {
  /// The database with this name; nil if there is none. The commit checks all of its record.
  nonisolated(nonsending) public func database(
    named name: String
  ) async throws(ClusterError) -> DatabaseDescriptor? {
    try await read(.database(.name(name))).database
  }

  /// The key of the table with this name; nil if there is none. The commit checks that the name
  /// still has this key.
  nonisolated(nonsending) public func tableKey(
    named name: String, in database: DatabaseID, schema: String = TableDescriptor.defaultSchema
  ) async throws(ClusterError) -> TableKey? {
    let id = try await read(.table(.init(name, in: database, schema: schema))).table
    return id.map { TableKey(database: database, relation: $0) }
  }

  /// Creates a database at the commit, and returns it with the id that it will have. If another
  /// writer takes that id first, the closure runs again.
  ///
  /// - Throws: `databaseExists`, `invalidName`, `unknownDatabase` (the template).
  @discardableResult
  nonisolated(nonsending) public func createDatabase(
    _ request: CreateDatabaseRequest
  ) async throws(ClusterError) -> DatabaseDescriptor {
    var request = request
    if let template = request.standardTemplate, try await database(named: template) == nil {
      request.template = nil
    }
    let creation = Command.createDatabase(request, createdAt: source.plane.now)
    let answer = try await read(.database(.name(request.name)), madeBy: creation)
    guard let created = answer.database else { preconditionFailure("\(creation) has no effect") }
    return created
  }

  /// Creates a table at the commit, and returns the key that it will have. If another writer takes
  /// that id first, the closure runs again.
  ///
  /// - Throws: As `CommandProposer.createTable(_:settings:)`.
  @discardableResult
  nonisolated(nonsending) public func createTable(
    _ request: CreateTableRequest
  ) async throws(ClusterError) -> TableKey {
    let name = StateCondition.TableName(request.name, in: request.database, schema: request.schema)
    let answer = try await read(.table(name), madeBy: .createTable(request))
    guard let id = answer.table else { preconditionFailure("\(request.name) is not created") }
    return TableKey(database: request.database, relation: id)
  }
}

// MARK: - Steps

extension AtomicEdit {
  var draft: TransactionDraft { attempt.draft }

  func step<Answer: Sendable>(
    _ body: (inout TransactionDraft) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try attempt.step(body)
  }

  func add(_ command: Command, to draft: inout TransactionDraft) throws(ClusterError) {
    guard !isGuest else { throw Refusals.nestedTransaction(command.description) }
    try draft.add(command)
  }
}

extension CheckedRead.Answer {
  fileprivate var database: DatabaseDescriptor? {
    if case .database(_, let found)? = condition?.fact { found } else { nil }
  }

  fileprivate var table: RelationID? {
    if case .table(_, let id)? = condition?.fact { id } else { nil }
  }
}
