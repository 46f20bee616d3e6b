import AionModel
import AionNode
import AionPlane
import Synchronization

/// Takes the writes of a `DurableControlPlane`. A `CrashTest` puts its faults in between.
protocol EmbeddedWriter: AnyObject, Sendable {
  var faults: (any InjectedFaults)? { get }

  func write(_ batch: CommandBatch) async throws(ClusterError) -> Applied
  func writeAndWait(_ batch: CommandBatch) throws(ClusterError) -> Applied
}

/// The log of an embedded store, for its writers.
final class EmbeddedLog: EmbeddedWriter, QueuedLog {
  let queue: MemberQueue
  let losses: LossGate
  let unsettled: UnsettledWrites
  let expirer: Expirer
  private let catalog: SharedCatalog
  private let indexes: IndexGate
  private let board: StatusBoard
  private let runner: LoneMemberRunner?
  private let path: String
  private let maximumLevel: FeatureLevel
  /// The author of the writes that name none.
  private let program: ChangeOrigin
  /// A feature level that the state has reached, so that most writes need not take its lock.
  private let seenLevel = Atomic<UInt32>(0)

  init(_ member: OpenMember, maximumLevel: FeatureLevel?) {
    self.maximumLevel = min(maximumLevel ?? .newest, .newest)
    queue = member.queue
    losses = LossGate(of: member.catalog, before: member.queue)
    unsettled = member.unsettled
    expirer = Expirer(of: LoneExpiry(member, maximumLevel: self.maximumLevel), by: member.clock)
    catalog = member.catalog
    indexes = IndexGate(of: member.catalog)
    board = member.board
    runner = member.runner
    path = member.path
    program = member.clock.standsStill ? .ofSimulatedProgram : .ofThisProgram
  }

  var faults: (any InjectedFaults)? { nil }

  @inline(__always)
  func write(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    do { return try await takeSteps(of: batch) } catch { throw explained(error) }
  }

  func writeAndWait(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    guard let runner else { preconditionFailure("a lone member has a runner to share") }
    do throws(ClusterError) {
      return try writeAndWait(batch) { batch, checkingLosses throws(ClusterError) in
        if checkingLosses { return try losses.admit(batch).block() }
        return try runner.propose(Submission(batch), through: queue)
      }
    } catch {
      throw explained(error)
    }
  }

  /// After its files were deleted, a new opening would begin an empty store. So the error says
  /// where the state was saved.
  @inline(never)
  private func explained(_ error: ClusterError) -> ClusterError {
    guard case .storageFailed = error, let report = board.status(queuedWrites: 0).lostFiles else {
      return error.forEmbedder
    }
    return .storageFailed(path: path, reason: report)
  }

  // MARK: Preparing

  var state: ClusterSnapshot { catalog.snapshot }
  var startedExpirer: Expirer? { expirer.ifStarted }
  var mayHideKeys: Bool { maximumLevel >= .hidesKeys }

  func review(_ batch: CommandBatch) -> Bool { false }

  func complete(_ batch: inout CommandBatch) throws(ClusterError) {
    if let refusal = indexes.refusal(of: batch) { throw refusal }
    // The usual case needs no copy of the batch.
    guard batch.origin != nil else { return batch.origin = program }
    batch = batch.completing(origin: program)
  }

  /// The first write brings an old directory to the floor, and a new one to the newest level. An
  /// opening raises nothing, because it must work on a full disk, and a program that only reads
  /// should keep its way back.
  ///
  /// - Throws: If the batch needs a level that is not allowed, or if it would be refused.
  func missingLevel(for batch: CommandBatch) throws(ClusterError) -> FeatureLevel? {
    let levels = batch.levels
    let highest = max(levels.needed, levels.known)
    guard max(highest, .floor).rawValue > seenLevel.load(ordering: .relaxed) else { return nil }
    let current = catalog.read { $0.featureLevel }
    seenLevel.store(current.rawValue, ordering: .relaxed)
    guard max(highest, .floor) > current else { return nil }
    guard highest <= max(maximumLevel, current) else {
      throw .needsFeatureLevel(highest, current: current)
    }
    let isNew = current == .first && catalog.read { $0.recordCount == 0 }
    let level = max(levels.needed, isNew ? maximumLevel : min(maximumLevel, .floor))
    guard level > max(current, batch.raisedLevel) else { return nil }
    // A session records a refusal, so its batch must be logged.
    if batch.stamp == nil, !queue.isClosed { try rehearse(batch, at: level) }
    return level
  }

  private func rehearse(_ batch: CommandBatch, at level: FeatureLevel) throws(ClusterError) {
    var state = ClusterState(catalog.snapshot)
    state.apply(CommandBatch(.raiseFeatureLevel(to: level)), at: state.snapshot.applied.next)
    _ = try state.apply(batch, at: state.snapshot.applied.next).get()
  }
}
