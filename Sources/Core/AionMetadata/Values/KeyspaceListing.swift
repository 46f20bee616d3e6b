import AionModel
import AionPlane

/// The sequence that `plane.list` returns. It fetches a page at a time, and decodes a few entries
/// ahead of the loop.
///
/// If the loop begins inside the closure of a transaction, it reads through that transaction, so
/// that the commit checks the entries.
struct KeyspaceListing<Entry: Sendable>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let listing: RangeListing<Entry>
  private let type: ValueType
  private let prefix: Result<MetadataKey, ClusterError>
  private let plane: any CommandProposer
  private var hasBegun = false
  /// A client's further pages; nil after the last.
  private var pages: (cursor: PageCursor, query: MetadataQuery)?
  private var run = EntryRun([])
  /// The decoded entries that the loop has yet to get, the next one last.
  private var ready: [Entry] = []
  /// The error of the entry that follows `ready`. It is thrown once the loop has had those entries.
  private var failure: ClusterError?

  /// The bytes that are decoded at once.
  private static var stretch: Int { 16 << 10 }

  init<Space: KeyspaceProtocol>(of keyspace: Space, on plane: some CommandProposer)
  where Entry == (key: Space.Key, value: Space.Value) {
    listing = keyspace.listing(of: RangeQuery(MetadataRange(under: keyspace._untyped.stored(""))))
    type = Space.Value.self
    prefix = Result(catching: keyspace._untyped.storedPrefix)
    self.plane = plane
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(isolation actor: isolated (any Actor)?) async throws(ClusterError) -> Entry? {
    if ready.isEmpty { try await refill(isolation: actor) }
    return ready.popLast()
  }

  // Never inlined: the caller would copy the source of the pages for each entry.
  @inline(never)
  private mutating func refill(isolation actor: isolated (any Actor)?) async throws(ClusterError) {
    if !hasBegun { try await begin(isolation: actor) }
    while ready.isEmpty {
      if let error = failure.take() { throw error }
      if run.count == 0 {
        guard pages != nil else { return }
        try await fetchPage()
      }
      run.budget = Self.stretch
      do { try listing.convert(&run, &ready, .max) } catch { failure = error }
    }
    ready.reverse()
  }

  private mutating func begin(isolation _: isolated (any Actor)?) async throws(ClusterError) {
    let prefix = try prefix.get()
    let joined = try await plane.enclosingAttempt?.join {
      [listing, type] edit throws(ClusterError) in
      try await edit.collect(listing, readAs: type)
    }
    if let joined {
      ready = joined
    } else {
      let source = try await PageSource(plane, for: .keys(.prefix(prefix)))
      if case .state(let state) = source {
        try state.requireMetadata(in: prefix.database)
        run = EntryRun(of: RangeQuery(MetadataRange(under: prefix)), in: state)
      } else {
        pages = (PageCursor(over: source), MetadataQuery(prefix: prefix))
      }
    }
    hasBegun = true
  }

  private mutating func fetchPage() async throws(ClusterError) {
    guard var cursor = pages?.cursor, let query = pages?.query else { return }
    let page = try await cursor.page(for: query)
    cursor.keepPinned(under: query.prefix)
    pages = page.next.map { (cursor, MetadataQuery(prefix: query.prefix, after: $0)) }
    run = EntryRun(page.entries)
  }
}
