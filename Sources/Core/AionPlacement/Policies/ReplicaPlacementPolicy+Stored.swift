package import AionCatalog
package import AionModel

extension ReplicaPlacementPolicy {
  /// The rules in force, if these are the settings: a stored policy replaces them as a whole, and
  /// each stored attribute of a node replaces the one with its key.
  package func overridden(by stored: PlacementPolicy?, in state: ClusterSnapshot) -> Self {
    var rules = self
    for (node, stored) in state.nodeAttributeRecords.elements {
      let attributes = stored.record.attributes
      let others = nodeAttributes[node]?.filter { own in !attributes.contains { $0.key == own.key }
      }
      rules.nodeAttributes[node] = attributes + (others ?? [])
    }
    guard let stored else { return rules }
    rules.replicationFactor = stored.voters
    rules.requiredAttributes = stored.requiredAttributes
    rules.spreadAttributes = stored.spreadAttributes
    rules.leasePreferences = stored.leasePreferences
    return rules
  }
}
