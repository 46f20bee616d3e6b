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
    switch self {
    case .state(let state): try query.answer(from: state)
    case .member(let sender, let settler): try await sender.answer(to: query, afterAny: settler)
    }
  }
}
