public import AionCatalog
public import AionModel
import Synchronization

/// A log in memory. Each batch is applied as soon as it is proposed, and nothing outlives the
/// process.
///
/// The in-memory control planes write to it. Several of them can share one log.
@_documentation(visibility: internal)
public final class InMemoryLog: CommandProposer {
  private let contents: Mutex<ClusterState>
  package let feed: ChangeFeed
  let numbers = NumberBlocks()
  private let clock: KeyClock
  private let start: LogIndex
  /// Nil until it is needed.
  private let ownExpirer = Mutex<Expirer?>(nil)

  /// - Parameters:
  ///   - snapshot: The initial state.
  ///   - clock: The wall clock, for commands that carry a time. By default every time is
  ///     `WallTime.epoch`.
  public init(
    _ snapshot: ClusterSnapshot = ClusterSnapshot(),
    clock: @escaping @Sendable () -> WallTime = { .epoch }
  ) {
    // No other release ever reads this log, so it needs no entry for its feature level.
    var newest = ClusterState(snapshot)
    newest.raiseFeatureLevel(to: .newest)
    contents = Mutex(newest)
    feed = ChangeFeed(after: snapshot.applied, limit: 65_536, size: Limits.metadataLength)
    self.clock = KeyClock(wall: clock)
    start = snapshot.applied.next
    if !snapshot.expiries.isEmpty { expirer.start() }
  }

  public var now: WallTime { clock.wall }

  /// Not for use outside this package.
  public var _parts: _PlaneParts { _PlaneParts(.store(self), numbers: numbers) }

  package var expirer: Expirer {
    ownExpirer.withLock { own in
      let expirer = own ?? Expirer(of: Expiring(log: self, termStart: start), by: clock)
      own = expirer
      return expirer
    }
  }

  /// Applies the batch at the next index, which a refused batch uses up, too.
  public func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    guard let fenced = try fence(batch) else { return try write(batch) }
    return try fenced.write(by: write)
  }

  private func write(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    try writeAndWait(batch, by: append)
  }

  fileprivate func append(
    _ batch: CommandBatch, checkingLosses: Bool
  ) throws(ClusterError) -> Applied {
    try contents.withLock { state throws(ClusterError) in
      if checkingLosses { try batch.checkForLosses(in: state.snapshot) }
      return try apply(batch, to: &state).get()
    }
  }

  private func apply(_ batch: CommandBatch, to state: inout ClusterState) -> BatchOutcome {
    let index = state.snapshot.applied.next
    let outcome = state.apply(batch, at: index)
    clock.noteApplied(through: index)
    feed.publish(state.change(by: batch, at: index, to: outcome), at: index)
    return outcome
  }

  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try refuseInTransaction("read { … }")
    return try body(state)
  }

  package func readInPlace<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try contents.withLock { state throws(ClusterError) in try body(state.snapshot) }
  }

  public func snapshot() -> ClusterSnapshot {
    try? refuseInTransaction("snapshot()")
    return state
  }

  package var state: ClusterSnapshot { contents.withLock { $0.snapshot } }

  /// The changes from `index` on, in order.
  ///
  /// - Throws: `compacted` if some of them may be dropped already; start again from `snapshot()`.
  public func changes(from index: LogIndex) throws(ClusterError) -> [Change] {
    try feed.state.withLock { feed throws(ClusterError) in
      Array(try feed.history.changes(from: index))
    }
  }
}

extension InMemoryLog: LocalStore, WritableLog {
  package var startedExpirer: Expirer? { ownExpirer.withLock { $0?.ifStarted } }
}

private struct Expiring: ExpiringLog {
  weak var log: InMemoryLog?
  let termStart: LogIndex?

  var state: ClusterSnapshot { log?.state ?? ClusterSnapshot() }
  var takesWrites: Bool { true }
  var voters: [ReplicaID] { [1] }

  func clocks(by own: KeyClock) -> VoterClocks { loneClocks(by: own) }

  func expire(_ batch: CommandBatch, in _: LogIndex) throws(ClusterError) -> Applied {
    guard let log else { throw .closed }
    return try log.append(batch, checkingLosses: false)
  }

  func noteFirstSweep(of _: LogIndex, deleted _: Int) {}
}
