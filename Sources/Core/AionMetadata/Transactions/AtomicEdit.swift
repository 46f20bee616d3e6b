public import AionCatalog
public import AionModel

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
public final class AtomicEdit: Sendable {
  private let attempt: Attempt
  private let source: TransactionSource
  /// True for an edit that may only read. Such an edit serves a read that the closure makes through
  /// the control plane, or a nested transaction.
  private let isGuest: Bool

  init(of attempt: Attempt, on source: TransactionSource, isGuest: Bool) {
    self.attempt = attempt
    self.source = source
    self.isGuest = isGuest
  }

  /// The value of a key; nil if there is none. The commit checks that the key has not changed.
  ///
  /// - Throws: `Refusals.invalidValue`, `unknownDatabase`.
  nonisolated(nonsending) public func get<Value>(
    _ key: String, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Value? {
    let key = keyspace.stored(key)
    guard let bytes = try await value(of: key) else { return nil }
    let value: Value = try StoredJSON.decode(bytes, at: key)
    try step { $0.readValues.note(bytes, at: key, readAs: Value.self) }
    return value
  }

  /// All entries, in the order of their keys. The commit checks that none was added, changed or
  /// removed, which takes time in proportion to their number.
  ///
  /// - Throws: As `get`; `Refusals.invalidArgument` for an empty prefix.
  nonisolated(nonsending) public func list<Value>(
    _ keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> [Keyspace<Value>.Entry] {
    let stored = try await entries(under: keyspace.storedPrefix)
    try note(stored, readAs: Value.self)
    return try keyspace.entries(stored)
  }

  /// Stores a value at the commit.
  ///
  /// - Throws: `Refusals.invalidValue`, `Refusals.overLimit`; `Refusals.unknownField` if the
  ///   transaction has read the key, and the put would erase a stored field that the reading type
  ///   does not know.
  public func put<Value>(
    _ value: Value, at key: String, in keyspace: Keyspace<Value>
  ) throws(ClusterError) {
    let key = keyspace.stored(key)
    let json = try StoredJSON.encode(value, at: key)
    try step { draft throws(ClusterError) in
      try add(.putMetadata(key.bytes, value: json, in: key.database), to: &draft)
      try draft.readValues.check(putting: json, at: key, dropping: keyspace.droppedFields)
    }
  }

  /// Removes a key at the commit, if it exists.
  public func delete<Value>(_ key: String, from keyspace: Keyspace<Value>) throws(ClusterError) {
    try apply(.deleteMetadata(keyspace.stored(key).bytes, in: keyspace.database))
  }

  /// Removes all keys of a keyspace at the commit. It counts as one write.
  ///
  /// - Throws: `Refusals.invalidArgument` for an empty prefix.
  public func deleteAll<Value>(from keyspace: Keyspace<Value>) throws(ClusterError) {
    try apply(.deleteMetadataPrefix(keyspace.storedPrefix.bytes, in: keyspace.database))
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

// MARK: - Reading bytes

extension AtomicEdit {
  nonisolated(nonsending) private func value(
    of key: MetadataKey
  ) async throws(ClusterError) -> [UInt8]? {
    let known = try step { draft throws(ClusterError) in
      try draft.requireReadable(key.database)
      return draft.knownValue(of: key)
    }
    if let known { return known }
    return try await read(.key(key)).page.entries.first?.value
  }

  /// Reads all pages of a prefix. The commit checks them with one condition on the prefix, which
  /// also works in a store whose `maximumFeatureLevel` is too low for conditions on ranges.
  nonisolated(nonsending) private func entries(
    under prefix: MetadataKey
  ) async throws(ClusterError) -> [MetadataEntry] {
    try step { draft throws(ClusterError) in try draft.requireReadable(prefix.database) }
    var all = MetadataPage(entries: [], next: nil, index: .zero)
    repeat {
      let page = try await read(.prefix(prefix, after: all.next)).page
      all.entries += page.entries
      all.next = page.next
    } while all.next != nil
    return draft.writes.overlaying(all, of: RangeQuery(MetadataRange(under: prefix))).entries
  }

  private func note(
    _ entries: [MetadataEntry], readAs type: any Decodable.Type
  ) throws(ClusterError) {
    try step { draft in
      for entry in entries {
        draft.readValues.note(entry.value, at: MetadataKey(of: entry), readAs: type)
      }
    }
  }

  /// - Parameter type: The type as which the values are decoded; nil if the listing has only keys.
  nonisolated(nonsending) func collect<Element>(
    _ listing: RangeListing<Element>, readAs type: (any Decodable.Type)? = nil
  ) async throws(ClusterError) -> [Element] {
    var listing = listing
    while let next = listing.next {
      let listed = try await firstPart(of: next)
      if let type { try note(listed.entries, readAs: type) }
      try listing.add(listed.entries, of: listed.extent)
    }
    return listing.elements
  }

  nonisolated(nonsending) private func firstPart(
    of whole: RangeQuery
  ) async throws(ClusterError) -> OwnWrites.Listed {
    let (query, isDeleted) = try step { draft throws(ClusterError) in
      try draft.requireReadable(whole.range.database)
      return draft.writes.firstPart(of: whole)
    }
    if isDeleted {
      return draft.writes.overlaying(MetadataPage(entries: [], next: nil, index: .zero), of: query)
    }
    let wider = draft.writes.widening(query)
    return try await read(.listing(wider)) { draft, answer throws(ClusterError) in
      try draft.note(answer, listing: query)
    }
  }

  nonisolated(nonsending) func count(in range: MetadataRange) async throws(ClusterError) -> Int {
    let (replaced, puts) = try step { draft throws(ClusterError) in
      try draft.requireReadable(range.database)
      return (draft.writes.replacedParts(of: range), draft.writes.countOfPuts(in: range))
    }
    guard replaced != [range] else { return puts }
    let unknown = ([range] + replaced).filter { draft.knownCount(of: $0) == nil }
    if !unknown.isEmpty { _ = try await read(.counts(unknown)) }
    let counts = ([range] + replaced).compactMap(draft.knownCount)
    guard counts.count == replaced.count + 1 else {
      throw .other(sqlState: "08P01", message: "the member has not counted the keys")
    }
    return counts.dropFirst().reduce(counts[0], -) + puts
  }

  nonisolated(nonsending) private func read(
    _ subject: CheckedRead.Subject, madeBy creation: Command? = nil
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try await read(subject, madeBy: creation) { draft, answer throws(ClusterError) in
      try draft.note(answer, about: subject)
      return answer
    }
  }

  nonisolated(nonsending) private func read<Found: Sendable>(
    _ subject: CheckedRead.Subject, madeBy creation: Command? = nil,
    noting note: (inout TransactionDraft, CheckedRead.Answer) throws(ClusterError) -> Found
  ) async throws(ClusterError) -> Found {
    await attempt.beginRead(isOwn: !isGuest)
    defer { attempt.endRead(isOwn: !isGuest) }
    var isPinned = false
    let question = try step { draft throws(ClusterError) in
      if let creation { try add(creation, to: &draft) }
      isPinned = !draft.hasWrites
      return draft.beginRead(of: subject)
    }
    let outcome: Result<CheckedRead.Answer, ClusterError>
    do {
      outcome = .success(try await source.answer(to: consume question, isPinned: isPinned))
    } catch {
      // Swift cancels an `async let` whose result is not awaited. Such a read has told the closure
      // nothing about the state, so the attempt may still commit.
      if error == .cancelled, creation == nil { throw error }
      outcome = .failure(error)
    }
    return try step { draft throws(ClusterError) in try note(&draft, outcome.get()) }
  }
}

// MARK: - Pages of bytes

extension AtomicEdit {
  /// An entry that the transaction has written has no index yet, and shows zero.
  nonisolated(nonsending) func page(at key: MetadataKey) async throws(ClusterError) -> MetadataPage
  {
    let own = try step { draft throws(ClusterError) in
      try draft.requireReadable(key.database)
      return draft.writes.value(of: key)
    }
    guard let own else { return try await read(.key(key)).page }
    let entry = own.map {
      MetadataEntry(database: key.database, key: key.bytes, value: $0, index: .zero)
    }
    return page(of: entry.map { [$0] } ?? [], next: nil)
  }

  nonisolated(nonsending) func page(of query: RangeQuery) async throws(ClusterError) -> MetadataPage
  {
    var rest: RangeQuery? = query
    var entries: [MetadataEntry] = []
    while entries.isEmpty, let next = rest {
      let listed = try await firstPart(of: next)
      entries = listed.entries
      rest = next.rest(after: listed.extent, found: 0)
    }
    return page(of: entries, next: rest == nil ? nil : entries.last?.key)
  }

  private func page(of entries: [MetadataEntry], next: [UInt8]?) -> MetadataPage {
    MetadataPage(entries: entries, next: next, index: draft.reads.checkedAt ?? .zero)
  }
}

// MARK: - Steps

extension AtomicEdit {
  private var draft: TransactionDraft { attempt.draft }

  private func step<Answer: Sendable>(
    _ body: (inout TransactionDraft) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try attempt.step(body)
  }

  private func add(_ command: Command, to draft: inout TransactionDraft) throws(ClusterError) {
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
