public import AionCatalog
public import AionModel

/// Access to a `ClusterState` through its log, which is in memory, on disk, or replicated.
///
/// A program should not change when its store grows from a test double into a directory, and then
/// into a group. So those differ only in these few requirements, and every other call is written
/// once, on top of them. `upsertShard`, for example, makes a `Command`, passes it to `propose`, and
/// picks the catalog version out of the answer. No call changes the state in any other way, so the
/// log alone can rebuild it.
///
/// A type that has these requirements and conforms to a contract (`MetadataWriter`,
/// `ClusterCatalog`, `TxnCoordinator`, …) gets the contract's methods from the extensions in the
/// folder Calls.
public protocol CommandProposer: KeyReader {
  /// Appends the batch to the log, and returns once it is applied here. By then the entry is as
  /// durable as this log makes it: fsynced, and in a cluster committed. The commands of a batch
  /// apply together or not at all.
  ///
  /// ### After an unknown outcome
  ///
  /// An awaited read or a transaction on the same store first *settles* a write whose outcome is
  /// unknown: it waits until the write has applied, or can never apply.
  ///
  /// - An embedded store or a member waits until the write has left its own queue with a result.
  /// - A `RemoteControlPlane` numbers the writes of its session, and the cluster applies each
  ///   number only once. To settle write 17, the client sends an empty batch, also with the number
  ///   17. If the write arrived first, it has applied. If the empty batch arrives first, the write
  ///   can never apply. After `outcomeUnknown`, the client never sends the write itself again.
  /// - A `CachedControlPlane` does the same, and then waits until its local copy has the result.
  ///
  /// A write that you cancel throws at once, and is settled by a later read. Only a read whose
  /// answer the write could change has to wait. For example, an unsettled put of `job/7` holds up a
  /// `get` of `job/7` and a listing of `job/`, but not a `get` of `job/8`. An unsettled write of
  /// the catalog holds up reads of the catalog. It also holds up reads of keys that belong to a
  /// database, because it may drop that database.
  ///
  /// If the write cannot be settled, the reads that wait for it fail. They throw `storageFailed`
  /// until you reopen the directory, `unreachable` while the cluster is away, and `cancelled` in a
  /// cancelled task. A transaction can then still read the keys that the write could not change,
  /// but it cannot commit a write.
  ///
  /// These do not wait, so do not use them to find out: `snapshot()`, the synchronous `read` of an
  /// embedded store or a cache, `reading(.local)` on a client, watches, observers, heartbeats and
  /// the status.
  ///
  /// Reads do not settle two kinds of writes. After you have added or removed a member, look at the
  /// cluster's status to find out. If you have given a batch a `SessionStamp` of your own, send the
  /// batch again with that stamp; it applies only once.
  ///
  /// - Throws: The error of the state machine, after which nothing has changed; or an error of the
  ///   log (`busy`, `notLeader`, `closed`, …). After `cancelled`, `outcomeUnknown` and
  ///   `storageFailed` the change may still take effect.
  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied

  /// Runs `body` on the newest committed state that was applied here.
  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer

  /// The newest committed state that was applied here. It can be kept, and read at any time.
  func snapshot() async throws(ClusterError) -> ClusterSnapshot

  /// The wall clock of the machine that runs your program, even in a client of a cluster. In memory
  /// and in a `CrashTest`, it includes the time that you have advanced.
  var now: WallTime { get }

  /// The store to which this one passes its calls; nil by default.
  ///
  /// Implement it if your type wraps another store, for example to log or count its writes. The
  /// wrapper then reads, watches, places tables, and takes part in transactions and locks exactly
  /// as the inner store does. Every write still passes through the wrapper's `propose`. Pass `now`,
  /// `read` and `snapshot()` on to the inner store, too:
  ///
  ///     struct LoggingStore: CommandProposer {
  ///       let base: any CommandProposer
  ///       let log: @Sendable (CommandBatch) -> Void
  ///
  ///       var wrappedPlane: (any CommandProposer)? { base }
  ///       var now: WallTime { base.now }
  ///
  ///       func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
  ///         log(batch)
  ///         return try await base.propose(batch)
  ///       }
  ///
  ///       func read<Answer: Sendable>(
  ///         _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ///       ) async throws(ClusterError) -> Answer {
  ///         try await base.read(body)
  ///       }
  ///
  ///       func snapshot() async throws(ClusterError) -> ClusterSnapshot {
  ///         try await base.snapshot()
  ///       }
  ///     }
  ///
  /// Without it, all reads go through `read` and `snapshot()`. On a client those fetch the whole
  /// state, and on an embedded store or a cache they may overtake a cancelled write.
  ///
  /// The library then also cannot tell which store your type writes to, so it assumes that it could
  /// be any. Inside a transaction on your type, it rejects direct writes to every store, and every
  /// read that it cannot check. Inside a lock on your type, it fences the writes to every store.
  var wrappedPlane: (any CommandProposer)? { get }

  /// Not for use outside this package.
  var _parts: _PlaneParts { get }
}

extension CommandProposer {
  /// By default a control plane wraps none.
  public var wrappedPlane: (any CommandProposer)? { nil }

  /// This control plane if it has changes, or else the first that it wraps which has.
  package var changeSource: (any ChangeSource)? {
    self as? any ChangeSource ?? wrappedPlane?.changeSource
  }

  /// Proposes a batch of one command.
  @inlinable @inline(__always)
  public func propose(_ command: Command) async throws(ClusterError) -> Applied {
    try await propose(CommandBatch(command))
  }

  /// Proposes one command and returns its outcome.
  func outcome(of command: Command) async throws(ClusterError) -> CommandOutcome {
    let applied = try await propose(command)
    guard let outcome = applied.outcomes.first else {
      preconditionFailure("no outcome of one command at index \(applied.index)")
    }
    return outcome
  }

  /// - Throws: `unknownShard`, `ambiguousShard`.
  @inlinable @inline(__always)
  nonisolated(nonsending) func key(of shard: ShardReference) async throws(ClusterError) -> ShardKey
  {
    if case .key(let key) = shard { key } else { try await findKey(of: shard) }
  }

  @usableFromInline
  func findKey(of shard: ShardReference) async throws(ClusterError) -> ShardKey {
    try await read(.catalog) { snapshot throws(ClusterError) in
      guard let key = try snapshot.key(of: shard) else { throw .unknownShard(shard) }
      return key
    }
  }
}
