import AionCatalog
import AionModel

/// Reads a keyspace a page at a time.
struct KeyspaceListing<Value: Codable & Sendable>: AsyncSequence, AsyncIteratorProtocol, Sendable {
  private let keyspace: Keyspace<Value>
  private let plane: any CommandProposer
  private var source: PageSource?
  /// Nil after the last page.
  private var nextPage: MetadataQuery?
  private var entries: ArraySlice<MetadataEntry> = []

  init(of keyspace: Keyspace<Value>, on plane: some CommandProposer) {
    self.keyspace = keyspace
    self.plane = plane
    nextPage = MetadataQuery(prefix: keyspace.storedPrefix)
  }

  func makeAsyncIterator() -> Self { self }

  mutating func next(
    isolation actor: isolated (any Actor)?
  ) async throws(ClusterError) -> Keyspace<Value>.Entry? {
    if source == nil { source = try await PageSource(plane, for: .prefix(keyspace.storedPrefix)) }
    while true {
      if entries.isEmpty, let query = nextPage, let page = try await source?.page(for: query) {
        entries = page.entries[...]
        nextPage = page.next.map { MetadataQuery(prefix: keyspace.storedPrefix, after: $0) }
      }
      guard let stored = entries.popFirst() else { return nil }
      if let entry = try keyspace.entry(key: stored.key, value: stored.value) { return entry }
    }
  }
}
