public import AionCatalog
package import AionModel

/// Where the pages of one listing come from.
package enum PageSource: Sendable {
  case state(ClusterSnapshot)
  case member(any ClusterClient, after: (any Settler)? = nil)

  /// - Parameter keys: The keys that must not be overdue; by default all of the scope.
  package init(
    _ plane: some CommandProposer, for scope: ReadScope, showing keys: VisibleKeys? = nil
  ) async throws(ClusterError) {
    if let sender = plane._parts.querySender {
      self = .member(sender, after: scope == .nothing ? nil : plane.pendingSettler)
    } else {
      self = .state(try await plane.currentState(for: scope, showing: keys))
    }
  }

  /// For reads that should see one state; nil if they do anyway.
  func takeTicket() -> PinTickets.Ticket? {
    if case .member(let sender, _) = self { sender.pinTickets.take() } else { nil }
  }

  package func page(for query: MetadataQuery) async throws(ClusterError) -> MetadataPage {
    try await answer(to: query)
  }

  package func answer<Asked: StateQuery>(
    to query: Asked
  ) async throws(ClusterError) -> Asked.Answer {
    switch self {
    case .state(let state): try query.answer(from: state)
    case .member(let sender, let settler): try await sender.answer(to: query, afterAny: settler)
    }
  }

  /// A page that shows the state of the query's mark. If it has `next`, it has a mark, too.
  ///
  /// - Parameter ticket: That under which a member keeps the state for the next page.
  /// - Throws: `Refusals.listingChanged`.
  func page(
    for query: some PagedKeys, under ticket: UInt64?
  ) async throws(ClusterError) -> MetadataPage {
    var query = query
    let previous = query.mark
    query.pin = ticket.map { StatePin(ticket: $0, index: previous?.readAt) }
    var page = try await answer(to: query)
    // A member of release 0.7.0 neither checks a mark nor makes one. It names the state that it has
    // read, so only that of the page before will do.
    let (index, readAt) = (previous?.index ?? page.index, page.index)
    guard readAt == index || readAt == previous?.readAt else {
      throw Refusals.listingChanged(index)
    }
    if page.next != nil, page.mark == nil {
      page.mark = ListingMark(index: index, readAt: readAt, fingerprint: 0)
    }
    page.index = index
    return page
  }

  /// Reads as many pages as the query needs, all of one state. The caller has seen none of them
  /// yet, so it begins again if that state is lost.
  ///
  /// - Throws: `Refusals.listingChanged` if that happens three times.
  package func collect<Element>(
    _ listing: RangeListing<Element>
  ) async throws(ClusterError) -> [Element] {
    if case .state(let state) = self { return try listing.collect(from: state) }
    for _ in 1..<Self.attempts {
      do throws(ClusterError) { return try await collectOnce(listing) } catch {
        guard case Refusals.listingChanged = error else { throw error }
      }
    }
    return try await collectOnce(listing)
  }

  static var attempts: Int { 3 }

  private func collectOnce<Element>(
    _ listing: RangeListing<Element>
  ) async throws(ClusterError) -> [Element] {
    let ticket = takeTicket()
    defer { withExtendedLifetime(ticket) {} }
    var listing = listing
    var mark = listing.next?.mark
    while var query = listing.next {
      query.mark = mark
      let page = try await page(for: query, under: ticket?.number)
      mark = page.mark
      try listing.add(page.entries, of: query.extent(through: page.next))
    }
    return listing.elements
  }
}

/// A query whose answer is one page of a listing of keys.
protocol PagedKeys: StateQuery where Answer == MetadataPage {
  var mark: ListingMark? { get }
  var pin: StatePin? { get set }
}

extension MetadataQuery: PagedKeys {}
extension RangeQuery: PagedKeys {}
