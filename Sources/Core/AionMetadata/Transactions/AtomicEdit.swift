public import AionCatalog
public import AionModel
import Synchronization

/// The reads and writes of the closure of `atomically`.
///
/// The reads see one state, with the writes of this edit. After any error of an edit but
/// `Refusals.invalidValue` and a cancelled read, it cannot commit, even if the closure catches it.
/// Reads of several child tasks are made one after the other.
public final class AtomicEdit: Sendable {
  private struct State {
    var draft = TransactionDraft()
    /// A refusal tells the closure something about the state that the commit would not check.
    var failure: ClusterError?
    /// The reads that wait for the present one; nil if none is in progress.
    var waitingReads: [CheckedContinuation<Void, Never>]?
  }

  private let source: TransactionSource
  private let state = Mutex(State())

  init(of source: TransactionSource) { self.source = source }

  /// The value of a key; nil if there is none. The commit checks that the key has not changed.
  ///
  /// - Throws: `Refusals.invalidValue`, `unknownDatabase`.
  nonisolated(nonsending) public func get<Value>(
    _ key: String, from keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> Value? {
    let key = keyspace.stored(key)
    guard let bytes = try await value(of: key) else { return nil }
    return try StoredJSON.decode(bytes, at: key) as Value
  }

  /// All entries, in the order of their keys. The commit checks that none was added, changed or
  /// removed, which takes time in proportion to their number.
  ///
  /// - Throws: As `get`; `Refusals.invalidArgument` for an empty prefix.
  nonisolated(nonsending) public func list<Value>(
    _ keyspace: Keyspace<Value>
  ) async throws(ClusterError) -> [Keyspace<Value>.Entry] {
    try keyspace.entries(await entries(under: keyspace.storedPrefix))
  }

  /// Stores a value at the commit.
  ///
  /// - Throws: `Refusals.invalidValue`, `Refusals.overLimit`.
  public func put<Value>(
    _ value: Value, at key: String, in keyspace: Keyspace<Value>
  ) throws(ClusterError) {
    let key = keyspace.stored(key)
    try apply(.putMetadata(key.bytes, value: StoredJSON.encode(value, at: key), in: key.database))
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
    try step { draft throws(ClusterError) in try draft.add(command) }
  }
}

// MARK: - The catalog

extension AtomicEdit {
  /// The database with this name; nil if there is none. The commit checks all of its record.
  nonisolated(nonsending) public func database(
    named name: String
  ) async throws(ClusterError) -> DatabaseDescriptor? {
    try await read(.database(.name(name), is: nil)).database
  }

  /// The key of the table with this name; nil if there is none. The commit checks that the name
  /// still has this key.
  nonisolated(nonsending) public func tableKey(
    named name: String, in database: DatabaseID, schema: String = TableDescriptor.defaultSchema
  ) async throws(ClusterError) -> TableKey? {
    let id = try await read(.table(.init(name, in: database, schema: schema), is: nil)).table
    return id.map { TableKey(database: database, relation: $0) }
  }

  /// Creates a database at the commit. If another one gets the id before, the closure runs again.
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
    let answer = try await read(.database(.name(request.name), is: nil), madeBy: creation)
    guard let created = answer.database else { preconditionFailure("\(creation) has no effect") }
    return created
  }

  /// Creates a table at the commit. If another one gets the id before, the closure runs again.
  ///
  /// - Throws: As `CommandProposer.createTable(_:settings:)`.
  @discardableResult
  nonisolated(nonsending) public func createTable(
    _ request: CreateTableRequest
  ) async throws(ClusterError) -> TableKey {
    let name = StateCondition.TableName(request.name, in: request.database, schema: request.schema)
    let answer = try await read(.table(name, is: nil), madeBy: .createTable(request))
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
    return try await read(.key(key, index: .zero)).page.entries.first?.value
  }

  /// Unlike a range, a whole prefix has a condition at feature level 5.
  nonisolated(nonsending) private func entries(
    under prefix: MetadataKey
  ) async throws(ClusterError) -> [MetadataEntry] {
    try step { draft throws(ClusterError) in try draft.requireReadable(prefix.database) }
    var all = MetadataPage(entries: [], next: nil, index: .zero)
    repeat {
      let page = try await read(.prefix(prefix, count: 0, highest: .zero), after: all.next).page
      all.entries += page.entries
      all.next = page.next
    } while all.next != nil
    return draft.writes.overlaying(all, of: RangeQuery(MetadataRange(under: prefix))).entries
  }

  nonisolated(nonsending) func collect<Element>(
    _ listing: RangeListing<Element>
  ) async throws(ClusterError) -> [Element] {
    var listing = listing
    while let next = listing.next {
      let (query, isDeleted) = try step { draft throws(ClusterError) in
        try draft.requireReadable(next.range.database)
        return draft.writes.firstPart(of: next)
      }
      let listed: OwnWrites.Listed
      if isDeleted {
        let nothing = MetadataPage(entries: [], next: nil, index: .zero)
        listed = draft.writes.overlaying(nothing, of: query)
      } else {
        let wider = draft.writes.widening(query)
        listed = try await read {
          $0.listing = wider
        } noting: { draft, answer throws(ClusterError) in
          try draft.note(answer, about: query)
        }
      }
      try listing.add(listed.entries, of: listed.extent)
    }
    return listing.elements
  }

  nonisolated(nonsending) func count(in range: MetadataRange) async throws(ClusterError) -> Int {
    let (replaced, puts) = try step { draft throws(ClusterError) in
      try draft.requireReadable(range.database)
      return (draft.writes.replacedParts(of: range), draft.writes.countOfPuts(in: range))
    }
    guard replaced != [range] else { return puts }
    let unknown = ([range] + replaced).filter { draft.knownCount(of: $0) == nil }
    if !unknown.isEmpty {
      try await read {
        $0.counted = unknown
      } noting: { draft, answer throws(ClusterError) in
        try draft.note(answer, counting: unknown)
      }
    }
    let counts = ([range] + replaced).compactMap(draft.knownCount)
    guard counts.count == replaced.count + 1 else {
      throw .other(sqlState: "08P01", message: "the member has not counted the keys")
    }
    return counts.dropFirst().reduce(counts[0], -) + puts
  }

  nonisolated(nonsending) private func read(
    _ subject: StateCondition.Fact, after: [UInt8]? = nil, madeBy creation: Command? = nil
  ) async throws(ClusterError) -> CheckedRead.Answer {
    try await read(madeBy: creation) { read in
      read.subject = StateCondition(subject)
      read.after = after
    } noting: { draft, answer throws(ClusterError) in
      try draft.note(answer, about: subject)
      return answer
    }
  }

  nonisolated(nonsending) private func read<Found: Sendable>(
    madeBy creation: Command? = nil, asking ask: (inout CheckedRead) -> Void,
    noting note: (inout TransactionDraft, CheckedRead.Answer) throws(ClusterError) -> Found
  ) async throws(ClusterError) -> Found {
    await beginRead()
    defer { endRead() }
    var isPinned = false
    var question = try step { draft throws(ClusterError) in
      if let creation { try draft.add(creation) }
      isPinned = !draft.hasWrites
      return draft.beginRead()
    }
    ask(&question)
    let outcome: Result<CheckedRead.Answer, ClusterError>
    do {
      outcome = .success(try await source.answer(to: consume question, isPinned: isPinned))
    } catch {
      // Swift cancels an `async let` that is not used. The closure learns nothing from that.
      if error == .cancelled, creation == nil { throw error }
      outcome = .failure(error)
    }
    return try step { draft throws(ClusterError) in try note(&draft, outcome.get()) }
  }
}

// MARK: - One step at a time

extension AtomicEdit {
  private static let misuse = Refusals.invalidArgument(
    "an edit is used after its closure has ended")

  var draft: TransactionDraft { state.withLock { $0.draft } }

  /// Refuses every later use.
  ///
  /// - Throws: The reason why the attempt cannot commit.
  func finish() throws(ClusterError) -> TransactionDraft {
    try state.withLock { state throws(ClusterError) in
      if let failure = exchange(&state.failure, with: Self.misuse) { throw failure }
      guard state.waitingReads == nil else { throw Self.misuse }
      return state.draft
    }
  }

  private func step<Answer: Sendable>(
    _ body: (inout TransactionDraft) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try state.withLock { state throws(ClusterError) in
      if let failure = state.failure { throw failure }
      do throws(ClusterError) { return try body(&state.draft) } catch {
        state.failure = error
        throw error
      }
    }
  }

  /// Two reads at the same time would not check each other.
  nonisolated(nonsending) private func beginRead() async {
    func begins(else waiter: CheckedContinuation<Void, Never>?) -> Bool {
      state.withLock { state in
        let isFree = state.waitingReads == nil
        if isFree {
          state.waitingReads = []
        } else if let waiter {
          state.waitingReads?.append(waiter)
        }
        return isFree
      }
    }
    if begins(else: nil) { return }
    await withCheckedContinuation { if begins(else: $0) { $0.resume() } }
  }

  private func endRead() {
    let next = state.withLock { state in
      let next = state.waitingReads?.popLast()
      if next == nil { state.waitingReads = nil }
      return next
    }
    next?.resume()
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
