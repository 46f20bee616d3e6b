public import AionCatalog
public import AionModel

/// The applied changes from an index on, in order. The stream waits for new ones.
///
/// To keep a cache up to date, take a snapshot, and then the changes from the index after it. A
/// reader may stop, and continue later from any index. If the next change is no longer kept, the
/// stream throws `ClusterError.compacted`: start again from a new snapshot. When the control plane
/// closes, the stream throws `closed`.
public struct ChangeStream: AsyncSequence, Sendable {
  public typealias Element = Change
  public typealias Failure = ClusterError

  let feed: ChangeFeed
  let start: LogIndex

  public func makeAsyncIterator() -> Iterator { Iterator(feed: feed, next: start) }

  public struct Iterator: AsyncIteratorProtocol {
    let feed: ChangeFeed
    private var page: ArraySlice<Change> = []
    /// The first index of the next page.
    private var wanted: LogIndex

    init(feed: ChangeFeed, next: LogIndex) {
      self.feed = feed
      wanted = next
    }

    public mutating func next() async throws(ClusterError) -> Change? {
      try await next(isolation: #isolation)
    }

    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(ClusterError) -> Change? {
      if page.isEmpty { page = try await feed.changes(from: wanted) }
      guard let change = page.popFirst() else { return nil }
      wanted = change.index.next
      return change
    }
  }
}
