public import AionLog
import AionMetadata
public import AionModel
import AionNode
package import AionPlacement
public import AionPlane
import Synchronization

/// A control plane in one process, durable in one directory: databases, roles, nodes, shards and
/// transactions.
///
///     let plane = try await DurableControlPlane.open(at: "/var/lib/aion")
///     try await plane.upsertNode(NodeDescriptor(id: "node-a", rpcEndpoint: "10.0.0.1:7432"))
///     let version = plane.snapshot().catalogVersion
///     await plane.close()
///
/// A write returns once its log entry is synced and applied. A crash at any moment loses no
/// acknowledged write, and a command batch is applied completely or not at all. Reads and snapshots
/// do not access the disk. If the task of a caller is cancelled, the caller stops waiting, and its
/// change may still be applied. Awaited reads and transactions come after such a change;
/// `snapshot()` and the synchronous `read` do not wait for it.
///
/// It is a Raft group with one voter. `MemberServer` of the product `AionServer` opens its
/// directory as a member that others can join.
public final class DurableControlPlane: ControlPlane, ClusterCatalog, TxnCoordinator,
  CommandProposer, ChangeSource
{
  /// The data directory.
  public let path: String
  /// The findings and repairs of the opening.
  public let recoveryReport: RecoveryReport
  /// Runs tasks on the thread of the log. A few writers are faster there, because no thread has to
  /// wake another one. Many are slower, because they share that thread: 1,024 by about a third.
  ///
  ///     try await withTaskExecutorPreference(plane.executor) {
  ///       for shard in shards { try await plane.upsertShard(shard) }
  ///     }
  ///
  /// Such tasks and the log take turns. A task that computes or blocks delays all writes, and a
  /// stalled disk stops these tasks, even if they are cancelled. After `close` they continue on
  /// other threads.
  public let executor: any TaskExecutor

  let catalog: SharedCatalog
  let queue: MemberQueue
  private let log: EmbeddedLog
  /// Takes the writes in place of `log`, and passes them on. Usually there is none.
  private let wrapper: (any EmbeddedWriter)?
  private var writer: any EmbeddedWriter { wrapper ?? log }
  private let unsettled: UnsettledWrites
  package let feed: ChangeFeed
  let board: StatusBoard
  package let closeLatch: CloseLatch
  let eventBoard: EventBoard
  let purgesKeptDrops: Bool
  private let settings: Mutex<ShardingConfiguration>
  private let backups: Task<Void, Never>?
  package let directoryMark: String?
  package let expirer: Expirer
  private let numbers = NumberBlocks()
  private let isClosed = Atomic(false)

  /// Returns once the keys are gone that have expired while the directory was closed.
  init(
    _ replica: OpenMember, _ configuration: DurableConfiguration, simulatedMark: String? = nil,
    writer: (EmbeddedLog) -> (any EmbeddedWriter)? = { _ in nil }
  ) async {
    log = EmbeddedLog(replica, maximumLevel: configuration.maximumFeatureLevel)
    wrapper = writer(log)
    expirer = log.expirer
    directoryMark =
      simulatedMark
      ?? replica.place.map { String($0.rawValue ^ replica.incarnation.rawValue, radix: 16) }
    eventBoard = replica.events
    purgesKeptDrops = configuration.purgesKeptDrops
    settings = Mutex(configuration.sharding)
    path = replica.path
    recoveryReport = replica.recoveryReport
    catalog = replica.catalog
    queue = replica.queue
    unsettled = replica.unsettled
    feed = replica.feed
    board = replica.board
    closeLatch = replica.closeLatch
    executor = MemberExecutor(replica.queue)
    backups = replica.keepBackups(configuration, post: replica.events.post) {
      [catalog, cluster = replica.identity.cluster, first = replica.incarnation] in
      BackupKeeper.Source(
        backup: CatalogBackup(catalog.snapshot, savedAt: .now, cluster: cluster),
        founding: .init(of: cluster, incarnation: first.rawValue), isAlone: true)
    }
    guard catalog.read({ !$0.expiries.isEmpty }) else { return }
    await expirer.sweep()
    expirer.start()
  }

  /// Without `close`, the accepted writes are finished and the files are closed all the same.
  /// An opening of the directory in this process waits for that.
  deinit {
    closeLatch.abandon()
    backups?.cancel()
    queue.close()
  }
}

extension DurableControlPlane: LocalStore {
  package var startedExpirer: Expirer? { expirer.ifStarted }
  package var placer: (any ShardPlacer)? { sharding }
  package var faults: (any InjectedFaults)? { wrapper?.faults }

  package var sharding: ShardingConfiguration {
    get { settings.withLock { $0 } }
    set { settings.withLock { $0 = newValue } }
  }
}

// MARK: Writing

extension DurableControlPlane {
  /// Writes a command batch to the log, and returns once it is synced and applied.
  ///
  /// If the batch needs a higher feature level than the state has, a log entry before it raises the
  /// level. Releases that do not know the new level cannot open the directory afterwards.
  /// `DurableConfiguration.maximumFeatureLevel` refuses such a batch instead.
  ///
  /// - Throws: The refusal of the state machine; `busy` if too many writes wait; `diskFull` until
  ///   there is room again; `closed`. After these errors the batch has changed nothing. After
  ///   `cancelled` and `storageFailed` the change may still be applied.
  @discardableResult
  public func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    guard let fenced = try fence(batch) else {
      // A call through the protocol would cost each write two more asynchronous frames.
      guard let wrapper else { return try await log.write(batch) }
      return try await wrapper.write(batch)
    }
    return try await fenced.propose { batch throws(ClusterError) in try await writer.write(batch) }
  }

  /// Does the same as `propose`, but blocks the calling thread until the batch is synced and
  /// applied. For programs that have their own threads.
  ///
  ///     let move = Command.transferLeadership(shard, to: "node-us")
  ///     let epoch = try plane.proposeAndWait(CommandBatch(move)).placementEpoch
  ///
  /// A single writer is faster this way: while the member's thread is idle, the calling thread
  /// writes and syncs the batch itself, and no thread has to wake another one. Writes that arrive
  /// meanwhile form the next log batch. The calling thread never runs a task of `executor`.
  ///
  /// Never call it in a task, or in a function that a task calls. Swift runs all tasks on a few
  /// threads, and a stalled disk would block them all.
  ///
  /// - Throws: As `propose`, without `cancelled`.
  @available(*, noasync, message: "it blocks the thread of the task; await propose(_:)")
  @discardableResult
  public func proposeAndWait(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    guard let fenced = try fence(batch) else { return try writer.writeAndWait(batch) }
    return try fenced.write(by: writer.writeAndWait)
  }

  /// The wall clock of this machine. Log entries store it for people.
  public var now: WallTime { expirer.clock.standsStill ? expirer.clock.wall : .now }
  package static var now: WallTime { .now }
}

// MARK: Reading

extension DurableControlPlane {
  /// The complete state at one version, in O(1). The value does not change while writes continue.
  /// A call inside `atomically` fails that transaction, because its commit could not check it.
  public func snapshot() -> ClusterSnapshot {
    try? refuseInTransaction("snapshot()")
    return catalog.snapshot
  }

  /// Runs a closure on the current state. It does not wait for a write that has ended without an
  /// outcome, also if called through a protocol. As in `snapshot()`, a key whose deadline has
  /// passed is there until its deletion is logged.
  ///
  /// - Throws: `closed`.
  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try refuseInTransaction("read { … }")
    return try body(readInPlace { $0 })
  }

  package func readInPlace<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    // Another process may have opened the directory, and written since.
    guard !isClosed.load(ordering: .relaxed) else { throw .closed }
    return try catalog.read(body)
  }

  /// Not for use outside this package.
  public var _parts: _PlaneParts {
    _PlaneParts(.store(self), settler: unsettled, numbers: numbers)
  }

  /// The changes at `index` and after it, in order, as they are applied.
  ///
  /// To follow the state, take a `snapshot()`, and then the changes from the index after its
  /// `applied`. If the next change is no longer kept, the stream throws `compacted`: start again
  /// from a new snapshot.
  public func changes(from index: LogIndex) -> ChangeStream {
    feed.stream(from: index)
  }

  public func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await feed.page(from: index)
  }

  /// The state of this control plane, for operators. Never accesses the disk, and never waits for
  /// it.
  public func status() -> DurableStatus { board.status(queuedWrites: queue.count) }
}

// MARK: Upkeep

extension DurableControlPlane {
  /// Writes a snapshot with everything that is applied, and deletes the part of the log that is no
  /// longer needed. That also removes damage which the opening has worked around. Writes continue
  /// meanwhile. The default history stays unless it is damaged, or larger than both 64 MiB and
  /// twice the snapshot. An event says which old files were kept, and why.
  ///
  /// - Parameter erasingHistory: Whether to delete all older log and snapshots, whatever the
  ///   settings of the history say. No earlier change can then be looked up or undone, and a watch
  ///   that lags ends with `compacted`.
  /// - Returns: The last index that the newest snapshot includes.
  /// - Throws: `diskFull`, `storageFailed`, `closed`, `cancelled`. The log stays as it was.
  @discardableResult
  public func compact(erasingHistory: Bool = false) async throws(ClusterError) -> LogIndex {
    try await compaction(erasingHistory: erasingHistory).index
  }

  package func compaction(erasingHistory: Bool) async throws(ClusterError) -> Compacted {
    try await queue.ask { .compact($0, erasingHistory: erasingHistory) }
  }

  /// In a `CrashTest`, whose clock stands still: moves that clock ahead, and returns once the keys
  /// are gone that expire in that time.
  ///
  /// - Throws: `Refusals.invalidArgument` on a real directory, whose keys must not go early.
  public func advanceTime(by time: Duration) async throws(ClusterError) {
    guard expirer.clock.standsStill else {
      throw Refusals.invalidArgument(
        "only a control plane in a CrashTest or in memory can skip time")
    }
    await expirer.advanceTime(by: time)
  }

  /// Refuses new writes, finishes the accepted ones, renews the spare snapshot, and closes.
  ///
  /// Returns once another process can open the directory. Reads then throw `closed`; only
  /// `snapshot()` still gives the last state. Another call does nothing.
  public func close() async {
    isClosed.store(true, ordering: .relaxed)
    expirer.stop()
    backups?.cancel()
    queue.close()
    await closeLatch.wait()
  }
}
