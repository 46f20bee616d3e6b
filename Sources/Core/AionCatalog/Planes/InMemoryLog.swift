public import AionModel
import Synchronization

/// A log in memory. Each batch is applied as soon as it is proposed, and nothing outlives the
/// process.
///
/// The in-memory control planes write to it. Several of them can share one log.
public final class InMemoryLog: CommandProposer {
  private struct Contents {
    var state: ClusterState
    var history: ChangeHistory
    /// Readers that wait for the next entry.
    var waiting: [UInt64: AsyncStream<Never>.Continuation] = [:]
    var lastWaiting: UInt64 = 0

    mutating func apply(_ batch: CommandBatch) -> BatchOutcome {
      let index = state.snapshot.applied.next
      let outcome = state.apply(batch, at: index)
      if let change = state.change(by: batch, at: index, to: outcome) { history.append(change) }
      return outcome
    }
  }

  private let contents: Mutex<Contents>
  private let clock: @Sendable () -> WallTime

  /// - Parameters:
  ///   - snapshot: The initial state.
  ///   - clock: The wall clock, for commands that carry a time. By default every time is
  ///     `WallTime.epoch`.
  public init(
    _ snapshot: ClusterSnapshot = ClusterSnapshot(),
    clock: @escaping @Sendable () -> WallTime = { .epoch }
  ) {
    contents = Mutex(
      Contents(
        state: ClusterState(snapshot), history: ChangeHistory(after: snapshot.applied)))
    self.clock = clock
  }

  public var now: WallTime { clock() }

  /// Applies the batch at the next index, which a refused batch uses up, too. If the batch needs a
  /// higher feature level, an entry of its own raises the level before.
  public func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    var woken: [UInt64: AsyncStream<Never>.Continuation] = [:]
    defer { for reader in woken.values { reader.finish() } }
    return try contents.withLock { contents throws(ClusterError) in
      swap(&woken, &contents.waiting)
      let needed = batch.levels.needed
      if needed > contents.state.snapshot.featureLevel {
        _ = contents.apply(CommandBatch(.raiseFeatureLevel(to: needed)))
      }
      return try contents.apply(batch).get()
    }
  }

  public func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) throws(ClusterError) -> Answer {
    try contents.withLock { contents throws(ClusterError) in try body(contents.state.snapshot) }
  }

  public func snapshot() -> ClusterSnapshot { contents.withLock { $0.state.snapshot } }

  /// The changes from `index` on, in order.
  ///
  /// - Throws: `compacted` if some of them may be dropped already; start again from `snapshot()`.
  public func changes(from index: LogIndex) throws(ClusterError) -> [Change] {
    try contents.withLock { contents throws(ClusterError) in
      Array(try contents.history.changes(from: index))
    }
  }

  func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    while !Task.isCancelled {
      let (next, signal) = AsyncStream<Never>.makeStream()
      let (page, name) = try contents.withLock { contents throws(ClusterError) in
        let page = try contents.history.page(from: index, through: contents.state.snapshot.applied)
        contents.lastWaiting += 1
        if page == nil { contents.waiting[contents.lastWaiting] = signal }
        return (page, contents.lastWaiting)
      }
      if let page { return page }
      for await _ in next {}
      contents.withLock { $0.waiting[name] = nil }
    }
    throw .cancelled
  }
}
