import AionCatalog
package import AionModel

/// What tells one cluster from all others, as far as a client or a member knows it.
package struct ClusterMarks: Sendable {
  private let id: ClusterID?
  /// Nil before a client has met a member.
  private let founding: FoundingMarks?

  package init(id: ClusterID?, founding: FoundingMarks?) {
    self.id = id
    self.founding = founding
  }

  /// A cache that has started from a saved copy knows only the founding.
  func isSame(as other: ClusterMarks) -> Bool {
    guard let founding, let marks = other.founding else { return id != nil && id == other.id }
    return founding.isSameFounding(as: marks) && (id ?? other.id) == (other.id ?? id)
  }
}

/// A client or a member. A process may have several that lead to the same cluster. An embedded
/// store has none, because nobody else can have its directory open.
package protocol ClusterHandle: AnyObject, Sendable {
  var clusterMarks: ClusterMarks { get }

  /// A client learns its cluster from the first member that it meets.
  nonisolated(nonsending) func meetCluster() async throws(ClusterError)
}

/// A control plane, as the transactions and holds of a task see it.
package struct PlaneHandle: Sendable {
  package let identity: PlaneIdentity
  package let cluster: (any ClusterHandle)?

  package init(_ identity: PlaneIdentity, cluster: (any ClusterHandle)?) {
    self.identity = identity
    self.cluster = cluster
  }
}

extension CommandProposer {
  package var handle: PlaneHandle {
    let parts = _parts
    return PlaneHandle(identity, cluster: parts.client ?? parts.store?.member)
  }
}
