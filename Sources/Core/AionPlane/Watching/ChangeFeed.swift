package import AionCatalog
package import AionModel
import Synchronization

/// The newest applied changes, and their watchers. Every kind of control plane has one.
///
/// The feed matches a change first, and wakes only the watchers that it concerns. It never waits
/// for one: a slow watcher reads the history, and gets `compacted` once that has moved on.
///
/// While nobody reads the history, it keeps only the bytes of each batch. They take less memory,
/// and the proposer can free its batch at once.
package final class ChangeFeed: Sendable {
  struct State {
    var history: ChangeHistory
    /// Every change up to this index has been published.
    var through: LogIndex
    var watchers = WatcherIndex()
    var era: Era
    var isClosed = false
    /// The number of coming changes to keep decoded, because a reader has asked lately.
    var decodedAhead = 0
    var wakeUps = 0
    var pins = PinTable()
    /// No pin was last read before this index; nil if there is no pin.
    var oldestPinRead: LogIndex?
    var lastTicket: UInt64 = 0
    var atNextWatch: (@Sendable () -> Void)?
    var earlier: EarlierOffer?
  }

  let state: Mutex<State>
  package let encodings = SharedEncodings()
  private let limit: Int
  private let size: ByteCount

  /// - Parameters:
  ///   - start: The index of the state that the feed begins with; changes up to it are not kept.
  ///   - limit: Commands to keep.
  ///   - size: Their total size when encoded.
  package init(
    after start: LogIndex, in era: Era = .first, limit: Int, size: ByteCount = .mebibytes(16)
  ) {
    self.limit = limit
    self.size = size
    let history = ChangeHistory(after: start, limit: limit, size: size)
    state = Mutex(State(history: history, through: start, era: era))
  }

  var era: Era { state.withLock { $0.era } }
  /// The last index that was applied and published.
  package var published: LogIndex { state.withLock { $0.through } }
  /// How often a change has woken a watcher.
  package var wakeUps: Int { state.withLock { $0.wakeUps } }
  /// The watchers that wait for a change now.
  package var sleepers: Int { state.withLock { $0.watchers.all.count { $0.sleeper != nil } } }

  /// Calls `body` once, when the next watch has begun.
  package func atNextWatch(_ body: @escaping @Sendable () -> Void) {
    state.withLock { $0.atNextWatch = body }
  }

  /// Drops all changes, because a snapshot up to `index` has replaced the state. Readers get
  /// `compacted`.
  ///
  /// - Parameter era: The era of the snapshot, if it is of another log. Every watch ends then.
  package func beginAgain(after index: LogIndex, in era: Era? = nil) {
    wakeAll { state in
      state.era = era ?? state.era
      for watcher in state.watchers.all where max(watcher.start, state.through.next) <= index {
        watcher.miss(from: state.through.next)
      }
      state.history = ChangeHistory(after: index, limit: limit, size: size)
      state.earlier = nil
      state.through = index
      state.dropPins { _ in true }
    }
  }

  /// Drops the changes up to `index`. A reader that still needs one gets `compacted`.
  package func drop(through index: LogIndex) {
    state.withLock { state in
      state.history.drop(through: index)
      state.earlier = nil
      state.dropOutdatedPins()
    }
  }

  /// Adds changes in the order in which they were applied.
  ///
  /// - Parameters:
  ///   - encoded: The encoded batch of each change.
  ///   - times: The time at which each change was proposed.
  ///   - through: The last applied index, with or without a change.
  package func publish(
    _ changes: [Change], encoded: [[UInt8]], times: [WallTime], through: LogIndex
  ) {
    var sleepers: [Watcher.Sleeper] = []
    state.withLock { state in
      // By address: a change that is passed as a value is copied, which counts five references.
      changes.withUnsafeBufferPointer { changes in
        guard let first = changes.baseAddress else { return }
        for place in changes.indices {
          state.add(first + place, as: encoded[place], proposedAt: times[place], waking: &sleepers)
        }
      }
      state.advance(to: through, waking: &sleepers)
    }
    for sleeper in sleepers { sleeper.resume() }
  }

  /// The same for one entry that was never encoded.
  func publish(_ change: Change?, at index: LogIndex) {
    var sleepers: [Watcher.Sleeper] = []
    state.withLock { state in
      if let change {
        state.history.append(change)
        state.watchers.deliver(change, size: .zero, waking: &sleepers)
      }
      state.advance(to: index, waking: &sleepers)
    }
    for sleeper in sleepers { sleeper.resume() }
  }

  /// Watchers get the changes so far, and then `closed`.
  package func close() {
    wakeAll { state in
      state.isClosed = true
      state.dropPins { _ in true }
    }
  }

  private func wakeAll(after change: (inout State) -> Void) {
    let sleepers = state.withLock { state in
      change(&state)
      return state.watchers.all.compactMap { $0.sleeper.take() }
    }
    for sleeper in sleepers { sleeper.resume() }
  }
}

extension ChangeFeed.State {
  @inline(never)
  fileprivate mutating func add(
    _ change: UnsafePointer<Change>, as encoded: [UInt8], proposedAt time: WallTime,
    waking sleepers: inout [Watcher.Sleeper]
  ) {
    guard change.pointee.index > through else { return }
    if decodedAhead == 0 { history.append(change, as: encoded, proposedAt: time) }
    guard decodedAhead > 0 || watchers.hasFilters else { return }
    var timed = change.pointee
    timed.proposedAt = time
    watchers.deliver(timed, size: ByteCount(encoded.count), waking: &sleepers)
    guard decodedAhead > 0 else { return }
    decodedAhead -= 1
    history.append(timed, encodedSize: ByteCount(encoded.count))
  }

  /// Watchers without a filter read the history, so that they cost the writer once for each round,
  /// and not for each change.
  fileprivate mutating func advance(to index: LogIndex, waking sleepers: inout [Watcher.Sleeper]) {
    guard index > through else { return }
    if !watchers.unfiltered.isEmpty {
      for watcher in watchers.unfiltered where watcher.start <= index {
        watcher.miss(from: through.next)
        if let sleeper = watcher.sleeper.take() { sleepers.append(sleeper) }
      }
    }
    through = index
    dropOutdatedPins()
    wakeUps += sleepers.count
  }

  mutating func read(from index: LogIndex, limit: Int) throws(ClusterError) -> [KeptChange] {
    decodedAhead = 16 * ChangePage.longest
    return try history.kept(from: index, limit: limit)
  }
}

// MARK: - Reading

extension ChangeFeed {
  /// A stream that does not keep its control plane alive.
  package func stream(from index: LogIndex) -> ChangeStream {
    ChangeStream(start: WatchCursor(at: index) { ChangeWatch(.everything, from: $0, in: self) })
  }

  /// As `ChangeSource.changePage`.
  package func page(from index: LogIndex) async throws(ClusterError) -> ChangePage {
    try await ChangeWatch(.everything, from: index, in: self).next()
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
}
