package import AionModel

/// Where the pages of one listing come from.
package enum PageSource: Sendable {
  case state(ClusterSnapshot)
  case member(any QuerySender)

  package init(_ plane: some CommandProposer, for scope: ReadScope) async throws(ClusterError) {
    if let sender = plane.querySender {
      try await plane.pendingSettler?.settle(before: scope)
      self = .member(sender)
    } else {
      // On a member of a group, `snapshot()` may lack acknowledged writes.
      self = .state(try await plane.read(scope) { $0 })
    }
  }

  package func page(for query: MetadataQuery) async throws(ClusterError) -> MetadataPage {
    switch self {
    case .state(let state): try query.answer(from: state)
    case .member(let sender): try await sender.answer(to: query)
    }
  }
}
