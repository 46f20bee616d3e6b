import AionCatalog
public import AionModel

extension CommandProposer {
  /// A page of the entries whose keys begin with `prefix` and are above `after`. It has at most
  /// `limit` entries, and ends once it has 1 MiB.
  ///
  /// Pass the `next` of a page as `after`, and all pages show one state. A plain key as `after`
  /// begins a new listing there.
  ///
  /// If you pause between pages under heavy writes, the next page may throw
  /// `Refusals.listingChanged`. Start the listing again. A store in your own process keeps the
  /// states of 16 such listings, each until its history of changes no longer reaches back to the
  /// latest page. The doc comment of `list` has the limits of a cluster.
  ///
  /// - Throws: `Refusals.listingChanged`, `unknownDatabase`.
  public func metadata(
    prefix: [UInt8], in database: DatabaseID = .cluster, after: [UInt8]? = nil, limit: Int = 1_000
  ) async throws(ClusterError) -> MetadataPage {
    let position = after.map { PagePosition($0) }
    var query = MetadataQuery(
      prefix: MetadataKey(database: database, bytes: prefix), after: position?.key, limit: limit)
    if let page = try await enclosingTransaction?.answer(to: query) { return page }
    query.mark = position?.mark
    let feed = _parts.feed
    let source: PageSource
    if let mark = query.mark, let pinned = feed?.pinnedState(at: mark.readAt) {
      source = .state(pinned)
    } else {
      source = try await PageSource(self, for: query.scope, showing: query.visibleKeys)
    }
    var cursor = PageCursor(over: source, after: position)
    var page = try await cursor.page(for: query)
    var ticket = cursor.suspend()
    if case .state(let state) = source {
      ticket = feed?.pin(state, under: ticket, isFinished: page.next == nil)
    }
    let mark = page.mark.take()
    page.next = page.next.map { PagePosition(key: $0, mark: mark, ticket: ticket).bytes }
    return page
  }
}
