package import AionModel

/// Where the pages of one listing come from.
package enum PageSource: Sendable {
  case state(ClusterSnapshot)
  case member(any QuerySender, after: (any Settler)? = nil)

  package init(_ plane: some CommandProposer, for scope: ReadScope) async throws(ClusterError) {
    if let sender = plane.querySender {
      self = .member(sender, after: scope == .nothing ? nil : plane.pendingSettler)
    } else {
      // On a member of a group, `snapshot()` may lack acknowledged writes.
      self = .state(try await plane.read(scope) { $0 })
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

  /// Reads as many pages as the query needs. They are of one state, unless a member loses it.
  package func collect<Element>(
    _ listing: RangeListing<Element>
  ) async throws(ClusterError) -> [Element] {
    let ticket = takeTicket()
    defer { withExtendedLifetime(ticket) {} }
    var listing = listing
    var index: LogIndex?
    while var query = listing.next {
      query.pin = ticket?.pin(at: index)
      let page: MetadataPage
      if let released = query.released {
        page = try await answer(to: released)
      } else {
        page = try await answer(to: query)
      }
      index = page.index
      try listing.add(page.entries, of: query.extent(through: page.next))
    }
    return listing.elements
  }
}
