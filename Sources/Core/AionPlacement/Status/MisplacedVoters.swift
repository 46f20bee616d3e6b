package import AionCatalog
package import AionModel

/// The voters on one registered node that lacks a required attribute.
package struct MisplacedVoters: Hashable, Sendable {
  package let node: NodeID
  /// The number of voters, of all databases.
  package let count: Int
  /// The required attributes that the node lacks.
  package let missing: [NodeAttributeConstraint]

  /// All such nodes that have voters, in the order of their ids. The cost does not depend on the
  /// number of shards.
  package static func all(
    in snapshot: ClusterSnapshot, policy: ReplicaPlacementPolicy
  ) -> [MisplacedVoters] {
    guard !policy.requiredAttributes.isEmpty else { return [] }
    return snapshot.nodes().compactMap { node in
      let missing = policy.requiredAttributes.filter { !policy.satisfies($0, on: node.id) }
      let count = missing.isEmpty ? 0 : snapshot.replicaCounts(on: node.id).voters
      return count == 0 ? nil : MisplacedVoters(node: node.id, count: count, missing: missing)
    }
  }
}
