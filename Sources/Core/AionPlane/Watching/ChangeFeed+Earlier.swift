package import AionModel
import Synchronization

// A store that has opened from a recent snapshot has not replayed the changes before it. Most
// programs never ask for those, so they are rebuilt only for a watcher that does.

extension ChangeFeed {
  /// Returns once it has called `addEarlierChanges`.
  package typealias Rebuild = @Sendable () async throws(ClusterError) -> Void

  struct EarlierOffer {
    /// It ends where the history began when the offer was made.
    let indexes: Range<LogIndex>
    let rebuild: Rebuild
  }

  /// Call it before the first change is published.
  package func offerEarlierChanges(from first: LogIndex, by rebuild: @escaping Rebuild) {
    state.withLock {
      $0.earlier = EarlierOffer(indexes: first..<$0.history.start, rebuild: rebuild)
    }
  }

  /// Ends the offer. The changes are not added if they were erased meanwhile, or if later ones were
  /// dropped.
  ///
  /// - Parameter history: Nil if they could not be rebuilt.
  package func addEarlierChanges(_ history: ChangeHistory?) {
    state.withLock { state in
      guard let history, state.earlier?.indexes.upperBound == state.history.start else {
        return state.earlier = nil
      }
      state.history.prepend(history)
      state.earlier = nil
    }
  }
}

extension ChangeFeed.State {
  /// Nil unless a rebuild can provide the change at this index, and all after it.
  func rebuild(toRead index: LogIndex) -> ChangeFeed.Rebuild? {
    guard let earlier, earlier.indexes.contains(index), earlier.indexes.upperBound == history.start
    else { return nil }
    return earlier.rebuild
  }
}
