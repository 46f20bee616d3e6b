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
    var page: MetadataPage
    var number = position?.ticket
    if let sender = _parts.querySender {
      let ticket = number == nil ? sender.pinTickets.take() : nil
      number = number ?? ticket?.number
      page = try await PageSource.member(sender, after: pendingSettler).page(
        for: query, under: number)
      if page.next != nil { ticket?.retire() }
    } else {
      page = try await pageOfOwnState(for: query)
    }
    let mark = page.mark.take()
    page.next = page.next.map { PagePosition(key: $0, mark: mark, ticket: number).bytes }
    return page
  }

  private func pageOfOwnState(for query: MetadataQuery) async throws(ClusterError) -> MetadataPage {
    let feed = _parts.feed
    if let kept = query.mark.flatMap({ feed?.listedState(at: $0.readAt) }) {
      let page = try query.answer(from: kept)
      feed?.note(pageOf: kept, listings: page.next == nil ? -1 : 0)
      return page
    }
    let state = try await currentState(for: query.scope, showing: query.visibleKeys)
    let page = try query.answer(from: state)
    if page.next != nil { feed?.note(pageOf: state, listings: 1) }
    return page
  }
}
