package import AionCatalog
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

  package func answer<Asked: StateQuery>(
    to query: Asked
  ) async throws(ClusterError) -> Asked.Answer {
    switch self {
    case .state(let state): try query.answer(from: state)
    case .member(let sender, let settler): try await sender.answer(to: query, afterAny: settler)
    }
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
    var (listing, cursor) = (listing, PageCursor(over: self))
    while let query = listing.next {
      let page = try await cursor.page(for: query)
      try listing.add(page.entries, of: query.extent(through: page.next))
    }
    return listing.elements
  }
}
