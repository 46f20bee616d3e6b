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
    if pages == nil {
      pages = try await PrefixPages(under: keyspace._untyped.storedPrefix, on: plane)
    }
    while true {
      if entries.isEmpty, let page = try await pages?.next() { entries = page[...] }
      guard let stored = entries.popFirst() else { return nil }
      if let entry = try keyspace.entry(key: stored.key, value: stored.value) { return entry }
    }
  }
}
