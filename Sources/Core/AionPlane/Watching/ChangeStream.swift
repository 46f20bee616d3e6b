public import AionCatalog
public import AionModel

/// A control plane whose changes can be followed. All control planes of this package are.
public protocol ChangeSource: CommandProposer {
  /// The next changes from `index` on. Waits until the entry at `index` is applied; the page is
  /// empty if the entries so far have changed nothing.
  ///
  /// - Throws: `compacted` if such a change is no longer kept; `closed`, `cancelled`.
  func changePage(from index: LogIndex) async throws(ClusterError) -> ChangePage
}

extension ChangeSource {
  /// The changes at `index` and after it, in order, as they are applied.
  ///
  /// To follow the state, take a `snapshot()`, and then the changes from its `applied.next`.
  ///
  /// - Parameter filters: Only changes that match one of them; without any, all.
  public func changes(from index: LogIndex, matching filters: ChangeFilter...) -> ChangeStream {
    changes(from: index, matching: filters)
  }

  /// The same with a list of filters.
  public func changes(from index: LogIndex, matching filters: [ChangeFilter]) -> ChangeStream {
    ChangeStream(start: cursor(of: .batches(filters), at: index))
  }
}

/// The applied changes from an index on, in order. The stream waits for new ones, and never skips
/// or repeats a change.
///
/// Pass a `ChangeFilter` unless you want everything. An unfiltered stream also has the bookkeeping
/// of client sessions, and the rejected writes of those sessions. Writes that do not match a
/// stream's filters neither wake it nor make it fall behind.
///
/// A reader may stop, and continue later from any index. If the next change is no longer kept, the
/// stream throws `ClusterError.compacted`: start again from a new snapshot. It also throws that
/// error when its index no longer fits the log:
///
/// - An embedded store was opened on a copy of its directory, and its log index has jumped ahead.
/// - A client's cluster was restored, bootstrapped again or rolled back.
///
/// A cache and an observer handle that by themselves, and fetch the new state. The versions that
/// they show can then be lower than before. When the store closes, the stream throws `closed`.
public struct ChangeStream: AsyncSequence, Sendable {
  public typealias Element = Change
  public typealias Failure = ClusterError

  let start: WatchCursor

  public func makeAsyncIterator() -> Iterator { Iterator(cursor: start) }

  /// Reads the stream from its start.
  public struct Iterator: AsyncIteratorProtocol, Sendable {
    fileprivate var cursor: WatchCursor
    fileprivate var page: ArraySlice<Change> = []

    public mutating func next() async throws(ClusterError) -> Change? {
      try await next(isolation: #isolation)
    }

    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(ClusterError) -> Change? {
      while page.isEmpty { page = try await cursor.next().changes[...] }
      return page.popFirst()
    }
  }
}
