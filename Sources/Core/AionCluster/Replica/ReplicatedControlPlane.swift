public import AionLog
public import AionModel
public import AionNode
package import AionPlacement
public import AionPlane
import AionRaft
import Synchronization

/// One member of a replicated control plane: databases, roles, nodes, shards and transactions,
/// durable on a majority of the members.
///
/// Only the leader takes writes. Other members refuse them with the leader's name and address
/// (`notLeader`). A write returns once a majority has synced it and this member has applied it. If
/// the member loses its leadership meanwhile, the outcome is unknown (`outcomeUnknown`); a command
/// with a session's stamp can then be sent again.
///
/// `read` is linearizable on every member: the member first asks the leader up to which index it
/// must have applied the log. `snapshot()` returns this member's own state, which may be older.
///
/// The application provides the network: it passes received envelopes to `receive`, and sends those
/// that the `ReplicaDelegate` gets.
public final class ReplicatedControlPlane: ControlPlane, ClusterCatalog, TxnCoordinator,
  CommandProposer, ChangeSource
{
  /// The data directory.
  public let path: String
  /// This member's identity and its cluster.
  public let identity: LogIdentity
  /// The incarnation of this directory. A member that has lost its directory gets a new one.
  package let incarnation: Incarnation
  /// The findings and repairs of the opening.
  public let recoveryReport: RecoveryReport
  /// The durations of disk syncs.
  package let syncs: SyncHistogram
  /// The durations of the writes that have succeeded, from the call until they are applied.
  package let commits = SyncHistogram()

  let catalog: SharedCatalog
  let queue: MemberQueue
  let unsettled: UnsettledWrites
  let losses: LossGate
  private let indexes: IndexGate
  package let feed: ChangeFeed
  let board: StatusBoard
  let room: EnvelopeRoom
  let requestLimit: Int
  package let closeLatch: CloseLatch
  package let sharding: ShardingConfiguration
  private let delegate: any ReplicaDelegate
  package let expirer: Expirer
  let numbers = NumberBlocks()
  private let keyAges = Mutex(IdempotencyKeyAges())
  private let opened = ContinuousClock.now
  private let backups = Mutex<Task<Void, Never>?>(nil)

  init(
    _ replica: OpenMember, room: EnvelopeRoom, syncs: SyncHistogram, time: GroupTime,
    _ configuration: ReplicaConfiguration, delegate: any ReplicaDelegate
  ) {
    self.delegate = delegate
    path = replica.path
    identity = replica.identity
    incarnation = replica.incarnation
    recoveryReport = replica.recoveryReport
    catalog = replica.catalog
    queue = replica.queue
    unsettled = replica.unsettled
    losses = LossGate(of: replica.catalog, before: replica.queue)
    indexes = IndexGate(of: replica.catalog)
    feed = replica.feed
    board = replica.board
    closeLatch = replica.closeLatch
    self.room = room
    self.syncs = syncs
    sharding = configuration.storage.sharding
    requestLimit = configuration.maximumQueuedRequests
    let expiry = GroupExpiry(replica, time: time, requestLimit: requestLimit, delegate: delegate)
    expirer = Expirer(of: expiry, by: time.clock)
    expirer.start()
    let keeping = replica.keepBackups(configuration.storage) {
      delegate.noted($0)
    } noteTime: {
      delegate.noteScheduledBackup(at: $0, isNew: $1)
    } take: { [weak self] () async throws(ClusterError) in
      guard let self else { throw .closed }
      return try await backupSource(vettedBy: delegate)
    }
    backups.withLock { $0 = keeping }
  }

  /// The identity in a directory; nil if the directory is missing or empty.
  ///
  /// - Throws: `NodeFault` when the directory cannot be read.
  public static func identity(at path: String) throws(NodeFault) -> LogIdentity? {
    try DataDirectory.identity(at: path)
  }

  /// Whether the member of a directory has joined its group, or founded it alone, as by a restore.
  package static func hasNoFellowFounders(at path: String) -> Bool {
    let group = try? GroupRecord.read(from: PosixLogDirectory(path: path, creating: false))
    return group.map { $0.founders.count <= 1 } ?? false
  }

  /// Begins a data directory, and runs no member in it. It blocks meanwhile.
  package static func prepare(
    at path: String, as identity: LogIdentity, _ beginning: NodeBeginning
  ) throws(NodeFault) {
    try DataDirectory.begin(at: path, as: identity, beginning)
  }

  /// Without `close`, the member stops without handing over its leadership, and closes its files.
  deinit {
    closeLatch.abandon()
    backups.withLock { $0?.cancel() }
    queue.close()
  }

  /// Opens a member's directory, or begins one, and takes part in the group.
  ///
  /// - Parameters:
  ///   - path: The data directory. Its parent must exist. The directory is created with mode 0700,
  ///     files with 0600.
  ///   - thread: The thread that runs the member; with nil, the member gets its own.
  ///   - progress: Called often while the directory is opened, on the member's thread.
  ///   - simulated: A disk in place of `path`, and the clock by which its keys expire.
  /// - Throws: `NodeFault`, as `DurableControlPlane.open`.
  package static func open(
    at path: String, configuration: ReplicaConfiguration, delegate: any ReplicaDelegate,
    on thread: (any ReplicaThread)? = nil, progress: (@Sendable (OpeningStage) -> Void)? = nil,
    simulated: (disk: InMemoryDisk, clock: KeyClock)? = nil
  ) async throws(NodeFault) -> ReplicatedControlPlane {
    let room = EnvelopeRoom(limit: configuration.maximumQueuedEnvelopes)
    let syncs = SyncHistogram()
    let time = GroupTime(clock: simulated?.clock ?? KeyClock())
    var options = configuration.storage.nodeOptions
    options.raft.electionTicks = configuration.electionTicks
    options.raft.electionJitterTicks = configuration.electionTicks
    options.raft.maximumInflightSize = ReplicaConfiguration.window
    options.tick = configuration.tick
    options.isMoved = configuration.isMoved || configuration.storage.isMoved
    options.markRenewal = Int(Duration.seconds(60) / max(configuration.tick, .milliseconds(1)))
    var setup = MemberSetup(
      path: path, storage: configuration.storage, options: options,
      identity: { _ throws(NodeFault) in configuration.identity },
      beginning: configuration.beginning, syncs: syncs,
      group: { GroupState(configuration, delegate: delegate, room: room, time: time) },
      thread: thread,
      progress: progress)
    setup.clock = time.clock
    if let simulated { setup.simulate(on: simulated.disk) }
    return ReplicatedControlPlane(
      try await OpenMember.start(setup), room: room, syncs: syncs, time: time, configuration,
      delegate: delegate)
  }
}

// MARK: Writing

extension ReplicatedControlPlane {
  /// Writes a command batch to the logs of a majority, and returns once this member has applied it.
  ///
  /// - Throws: The refusal of the state machine; `notLeader`, `busy`, `diskFull`, `closed`. After
  ///   these errors nothing has changed. After `outcomeUnknown`, `cancelled` and `storageFailed`
  ///   the change may still be applied.
  @discardableResult
  public func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    do throws(ClusterError) {
      // The batches of clients and of planners come with their origins. The fence adds a part of
      // one, so this is decided before it.
      let program = batch.origin == nil ? ChangeOrigin.ofThisProgram : nil
      guard let fenced = try fence(batch) else {
        return try await write(batch.completing(origin: program))
      }
      return try await fenced.propose { own throws(ClusterError) in
        try await write(own.completing(origin: program))
      }
    } catch {
      throw error.withAdvice
    }
  }

  @inline(__always)
  private func write(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    let start = ContinuousClock.now
    let applied = try await takeSteps(of: batch)
    commits.add(.now - start)
    return applied
  }

  /// Passes no gate.
  @inline(__always)
  package func proposeAsSupervisor(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    let start = ContinuousClock.now
    let applied = try await queue.propose(batch, unsettled: unsettled)
    commits.add(.now - start)
    return applied
  }

  /// Does the same as `propose(_:)`, with a callback, for callers without a task.
  ///
  /// - Parameter done: Called once, on this thread or on the member's. It must return soon.
  /// - Returns: False if the batch must wait before it is queued, and so needs a task.
  package func propose(
    _ batch: CommandBatch, done: @escaping @Sendable (Result<Applied, ClusterError>) -> Void
  ) -> Bool {
    let caller = Waiter<Applied> { [commits, start = ContinuousClock.now] outcome in
      if case .success = outcome { commits.add(.now - start) }
      done(outcome)
    }
    do throws(ClusterError) {
      var write = PendingWrite(batch)
      guard case .append(checkingLosses: false) = try write.nextStep(on: self) else { return false }
      try queue.propose(Submission(write.batch), from: caller)
    } catch {
      caller.resume(.failure(error))
    }
    return true
  }

  /// The wall clock of this machine. Log entries store it for people.
  public var now: WallTime { expirer.clock.standsStill ? expirer.clock.wall : .now }
}

// MARK: Preparing

extension ReplicatedControlPlane: QueuedLog {
  package var state: ClusterSnapshot { catalog.snapshot }

  package func needsReview(_ batch: CommandBatch) -> Bool {
    isBelowFloor || needsVetting(batch) || mayRemovePassword(batch) || concernsLosses(batch)
      || indexes.refusal(of: batch) != nil
  }

  func review(_ batch: CommandBatch) async throws(ClusterError) -> Bool {
    if batch.raisedLevel < .floor { try await reachFloor() }
    if needsVetting(batch) { try await delegate.vet(batch) }
    let keepsPassword = mayRemovePassword(batch) && delegate.keepsLastPassword
    // A new leader may not have applied the last entries of the former one yet.
    if keepsPassword || concernsLosses(batch) || indexes.refusal(of: batch) != nil {
      try await confirmRead()
    }
    if let refusal = indexes.refusal(of: batch) { throw refusal }
    return keepsPassword
  }

  private func concernsLosses(_ batch: CommandBatch) -> Bool {
    batch.concernsLosses { txn in catalog.read { $0.mayHaveLostDecision(of: txn) } }
  }

  private func mayRemovePassword(_ batch: CommandBatch) -> Bool {
    batch.mayRemovePassword { name in catalog.read { $0.role(named: name)?.passwordHash != nil } }
  }

  private func needsVetting(_ batch: CommandBatch) -> Bool {
    batch.meetsGate(isUnconfirmed: catalog.read { $0.mayBeBehindHosts })
  }

  package func complete(_ batch: inout CommandBatch) throws(ClusterError) {
    if batch.opensSession {
      var generator = SystemRandomNumberGenerator()
      batch = batch.drawingSessions(at: featureLevel, using: &generator)
    }
    guard case .applyOnce? = batch.commands.first else { return }
    // The state first: it must not be newer than the time that it is noted with.
    let state = catalog.snapshot
    batch = try keyAges.withLock { [batch] ages throws(ClusterError) in
      try ages.claiming(batch, in: state, at: .now - opened)
    }
  }
}

// MARK: Upkeep

extension ReplicatedControlPlane {
  /// Refuses new writes, answers the accepted ones, hands over the leadership, and closes the
  /// files. `ReplicaConfiguration.leavingTicks` limits the time of the two steps that wait.
  ///
  /// Returns once another process can open the directory. `snapshot()` still works afterwards.
  /// Another call does nothing.
  public func close() async {
    backups.withLock { $0?.cancel() }
    expirer.stop()
    queue.refuseWrites()
    try? queue.submit(.leave)
    await closeLatch.wait()
  }
}
