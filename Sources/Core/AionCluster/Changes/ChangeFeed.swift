package import AionCatalog
package import AionModel
import Synchronization

/// The newest applied changes, for readers that follow the state.
///
/// Readers ask for changes by index, so a slow reader costs nothing. If the next change that it
/// needs has been dropped, the call throws `compacted`, and the reader starts from a snapshot.
///
/// While no reader asks, only the bytes of each batch are kept. They take less memory, and the
/// proposer can free its batch at once.
package final class ChangeFeed: Sendable {
  private struct State {
    var history: ChangeHistory
    /// Every change up to this index has been published.
    var through: LogIndex
    var waiting = WaitingReaders()
    var isClosed = false
    /// The number of coming changes to keep decoded, because a reader has asked lately.
    var decodedAhead = 0

    mutating func read(from index: LogIndex) throws(ClusterError) -> [KeptChange] {
      decodedAhead = 16 * ChangePage.longest
      return try history.kept(from: index, limit: ChangePage.longest)
    }
  }

  private let state: Mutex<State>
  private let limit: Int

  /// - Parameters:
  ///   - start: The index of the state that the feed begins with; changes up to it are not kept.
  ///   - limit: Commands to keep.
  package init(after start: LogIndex, limit: Int) {
    self.limit = limit
    state = Mutex(
      State(history: ChangeHistory(after: start, limit: limit), through: start))
  }

  /// Drops all changes, because a snapshot up to `index` has replaced the state. Readers get
  /// `compacted`.
  func beginAgain(after index: LogIndex) {
    let waiting = state.withLock { state in
      state.history = ChangeHistory(after: index, limit: limit)
      state.through = index
      return state.waiting.takeAll()
    }
    for waiter in waiting { waiter.resume(.success(())) }
  }

  /// Adds changes in the order in which they were applied, and wakes waiting readers.
  ///
  /// - Parameters:
  ///   - encoded: The encoded batch of each change.
  ///   - times: The time at which each change was proposed.
  ///   - through: The last applied index, with or without a change.
  package func publish(
    _ changes: [Change], encoded: [[UInt8]], times: [WallTime], through: LogIndex
  ) {
    let waiting = state.withLock { state -> [Waiter<Void>] in
      for place in changes.indices where changes[place].index > state.through {
        guard state.decodedAhead > 0 else {
          state.history.append(
            encodedBatch: encoded[place], commands: changes[place].batch.commands.count,
            outcome: changes[place].outcome, at: changes[place].index, proposedAt: times[place])
          continue
        }
        state.decodedAhead -= 1
        var change = changes[place]
        change.proposedAt = times[place]
        state.history.append(change, encodedSize: ByteCount(encoded[place].count))
      }
      guard !changes.isEmpty || through > state.through else { return [] }
      state.through = max(state.through, through)
      return state.waiting.takeAll()
    }
    for waiter in waiting { waiter.resume(.success(())) }
  }

  /// Ends all waiting calls with `closed`.
  func close() {
    let waiting = state.withLock { state in
      state.isClosed = true
      return state.waiting.takeAll()
    }
    for waiter in waiting { waiter.resume(.failure(.closed)) }
  }

  /// A stream that does not keep its control plane alive.
  func stream(from index: LogIndex) -> ChangeStream {
    ChangeStream(from: index, matching: []) { index throws(ClusterError) in
      try await self.page(from: index)
    } state: {
      ClusterSnapshot()
    }
  }

  /// Returns the changes from `index` on. Waits until the entry at `index` is applied, whether or
  /// not it changed anything.
  ///
  /// - Throws: `compacted` if a change from `index` on has been dropped; `closed`, `cancelled`.
  package func page(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    while true {
      let waiter = Waiter<Void>()
      if let (changes, through) = try pullPage(from: index, else: waiter) {
        return ChangePage(changes: try changes.decoded(), through: through)
      }
      try await waiter.wait()
    }
  }

  /// The newest of the changes in a short range, for people. It never waits, and decodes about a
  /// mebibyte at most.
  ///
  /// - Returns: With whether it has left out older ones.
  package func newest(in range: Range<LogIndex>) throws(ClusterError) -> RecentChanges {
    let kept = try state.withLock { state throws(ClusterError) in
      try state.history.kept(from: range.lowerBound, limit: ChangePage.longest)
    }.filter { range.contains($0.index) }
    var bytes = 0
    let newest = kept.reversed().prefix { change in
      defer { bytes += change.encodedLength }
      return bytes < 1 << 20
    }
    return (try Array(newest).decoded(), newest.count < kept.count)
  }

  /// Returns nil if the entry at `index` is not applied yet, and resumes `waiter` when it is.
  private func pullPage(
    from index: LogIndex, else waiter: Waiter<Void>
  ) throws(ClusterError) -> (changes: [KeptChange], through: LogIndex)? {
    try state.withLock { state throws(ClusterError) in
      let changes = try state.read(from: index)
      if changes.isEmpty, state.through < index {
        if state.isClosed { throw .closed }
        state.waiting.add(waiter)
        return nil
      }
      let isLastPage = changes.count < ChangePage.longest
      let last = changes.last?.index ?? state.through
      return (changes, isLastPage ? state.through : last)
    }
  }
}
