import AionCatalog

/// The same for all control planes that lead to one log by one way, however they are wrapped.
package enum PlaneIdentity: Hashable, Sendable {
  case known(ObjectIdentifier)
  /// A program's own type that names no `wrappedPlane`; nil if it is a value.
  case hidden(ObjectIdentifier?)

  /// Whether a write through this control plane may arrive at the other. Nobody can see where a
  /// hidden one sends its writes, so its transactions and holds concern those of every other.
  func mayLead(to other: PlaneIdentity) -> Bool {
    if case .hidden = self { true } else { self == other }
  }
}

extension CommandProposer {
  package var identity: PlaneIdentity {
    switch _parts.kind {
    case .store(let store): .known(ObjectIdentifier(store.feed))
    case .client(let client, _): .known(client.connections)
    case .custom:
      wrappedPlane?.identity
        ?? .hidden(Self.self is AnyClass ? ObjectIdentifier(self as AnyObject) : nil)
    }
  }
}
