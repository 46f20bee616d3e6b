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
    ChangeStream(source: self, start: index, filters: filters)
  }

  /// Waits for an unreachable group, as `changePage` does. Each attempt takes a client's timeout.
  fileprivate func snapshotOnceReachable() async throws(ClusterError) -> ClusterSnapshot {
    while true {
      do throws(ClusterError) { return try await snapshot() } catch {
        guard self is any ServerClient, !Task.isCancelled else { throw error }
        if case .unreachable = error { continue }
        guard case .notLeader = error else { throw error }
      }
    }
  }
}

/// The applied changes from an index on, in order. The stream waits for new ones.
///
/// A reader may stop, and continue later from any index. If the next change is no longer kept, the
/// stream throws `ClusterError.compacted`: start again from a new snapshot. When the control plane
/// closes, the stream throws `closed`.
public struct ChangeStream: AsyncSequence, Sendable {
  public typealias Element = Change
  public typealias Failure = ClusterError

  package typealias Pages = @Sendable (LogIndex) async throws(ClusterError) -> ChangePage
  package typealias State = @Sendable () async throws(ClusterError) -> ClusterSnapshot

  private let first: Iterator

  package init(
    from index: LogIndex, matching filters: [ChangeFilter], pages: @escaping Pages,
    state: @escaping State
  ) {
    first = Iterator(pages: pages, state: state, wanted: index, sieve: ChangeSieve(filters))
  }

  fileprivate init(source: some ChangeSource, start: LogIndex, filters: [ChangeFilter]) {
    self.init(from: start, matching: filters) { index throws(ClusterError) in
      try await source.changePage(from: index)
    } state: { () throws(ClusterError) in
      try await source.snapshotOnceReachable()
    }
  }

  public func makeAsyncIterator() -> Iterator { first }

  /// Reads the stream from its start.
  public struct Iterator: AsyncIteratorProtocol, Sendable {
    fileprivate let pages: Pages
    fileprivate let state: State
    /// The first index of the next page.
    fileprivate var wanted: LogIndex
    fileprivate var sieve: ChangeSieve
    fileprivate var page: ArraySlice<Change> = []

    public mutating func next() async throws(ClusterError) -> Change? {
      try await next(isolation: #isolation)
    }

    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(ClusterError) -> Change? {
      if sieve.needsState { sieve.begin(at: try await state()) }
      while true {
        while let change = page.popFirst() { if sieve.passes(change) { return change } }
        let next = try await pages(wanted)
        page = next.changes[...]
        wanted = Swift.max(wanted, next.through.next)
      }
    }
  }
}
