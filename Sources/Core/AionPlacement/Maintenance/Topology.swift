package import AionCatalog
package import AionModel

/// The shards and nodes that a maintenance pass plans for. If the control plane has snapshots, all
/// are from one version.
package struct Topology {
  let shards: [ShardDescriptor]
  let nodes: [NodeDescriptor]
  /// The load of each node by shards of all databases; nil if the control plane does not count it.
  let load: [NodeID: ReplicaCounts]?
  /// Empty if the control plane has no snapshots.
  var rules = StoredRules()
  /// Whether changes are under way that `load` does not show yet.
  private(set) var isLoadMoving = false
  private(set) var epoch = PlacementEpoch.zero

  package init(of database: DatabaseID, in snapshot: ClusterSnapshot) {
    let all = snapshot.shards(in: database)
    let hasHosts = !snapshot.hostRecords.isEmpty || !snapshot.leadershipRecords.isEmpty
    shards = hasHosts ? snapshot.openToPlanners(among: all) : all
    isLoadMoving = snapshot.shardChanges().contains { $0.goal != nil && $0.term == 0 }
    nodes = snapshot.nodes()
    load = Dictionary(uniqueKeysWithValues: snapshot.replicaCounts())
    (rules, epoch) = (StoredRules(snapshot), snapshot.placementEpoch)
  }

  init(shards: [ShardDescriptor], nodes: [NodeDescriptor]) {
    self.shards = shards
    self.nodes = nodes
    load = nil
  }

  func replicas(on node: NodeID) -> Int {
    if let load { return load[node]?.total ?? 0 }
    return shards.count { $0.placement(on: node) != nil }
  }
}
