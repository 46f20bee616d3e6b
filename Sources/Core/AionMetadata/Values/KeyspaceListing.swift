import AionCatalog
import AionModel

/// Reads a keyspace a page at a time.
struct KeyspaceListing<Space: KeyspaceProtocol>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let keyspace: Space
  private let plane: any CommandProposer
  private var pages: PrefixPages?
  private var entries: ArraySlice<MetadataEntry> = []

  init(of keyspace: Space, on plane: some CommandProposer) {
    self.keyspace = keyspace
    self.plane = plane
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(
    isolation actor: isolated (any Actor)?
  ) async throws(ClusterError) -> Space.Entry? {
    while true {
      if entries.isEmpty { try await fetch(isolation: actor) }
      guard let stored = entries.popFirst() else { return nil }
      if let entry = try keyspace.entry(key: stored.key, value: stored.value) { return entry }
    }
  }

  // Never inlined: the caller would copy the source of the pages for each entry.
  @inline(never)
  private mutating func fetch(isolation _: isolated (any Actor)?) async throws(ClusterError) {
    if pages == nil {
      pages = try await PrefixPages(under: keyspace._untyped.storedPrefix, on: plane)
    }
    if let page = try await pages?.next() { entries = page[...] }
  }
}
