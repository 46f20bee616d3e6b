package import AionCatalog
package import AionModel

/// The shards and nodes that a maintenance pass plans for. If the control plane has snapshots, all
/// are from one version.
package struct Topology {
  let shards: [ShardDescriptor]
  /// Includes the shards that `shards` leaves out because they are closed to planners.
  let withLearners: [ShardDescriptor]
  let nodes: [NodeDescriptor]
  /// The load of each node by shards of all databases; nil if the control plane does not count it.
  package let load: [NodeID: ReplicaCounts]?
  /// Empty if the control plane has no snapshots.
  var rules = StoredRules()
  /// Whether changes are under way that `load` does not show yet.
  private(set) var isLoadMoving = false
  private(set) var epoch = PlacementEpoch.zero

  package init(of database: DatabaseID, in snapshot: ClusterSnapshot) {
    let isLoadMoving = snapshot.shardChanges().contains(where: \.movesLoad)
    self.init(of: snapshot.shards(in: database), in: snapshot, isLoadMoving: isLoadMoving)
  }

  init(of slice: MaintenancePass.Slice, in snapshot: ClusterSnapshot) {
    let isLoadMoving =
      slice.changing > 0
      || slice.keys.contains { snapshot.leadershipRecords[$0]?.record.movesLoad == true }
    self.init(of: slice.keys.compactMap(snapshot.shard), in: snapshot, isLoadMoving: isLoadMoving)
  }

  private init(of all: [ShardDescriptor], in snapshot: ClusterSnapshot, isLoadMoving: Bool) {
    let hasHosts = !snapshot.hostRecords.isEmpty || !snapshot.leadershipRecords.isEmpty
    shards = hasHosts ? snapshot.openToPlanners(among: all) : all
    self.isLoadMoving = isLoadMoving
    withLearners = all.filter(\.hasLearners)
    nodes = snapshot.nodes()
    load = snapshot.expectedReplicaCounts()
    (rules, epoch) = (StoredRules(snapshot), snapshot.placementEpoch)
  }

  init(shards: [ShardDescriptor], nodes: [NodeDescriptor]) {
    self.shards = shards
    withLearners = shards.filter(\.hasLearners)
    self.nodes = nodes
    load = nil
  }

  func replicas(on node: NodeID) -> Int {
    if let load { return load[node]?.total ?? 0 }
    return shards.count { $0.placement(on: node) != nil }
  }
}

extension ShardLeadership {
  var movesLoad: Bool { goal != nil && term == 0 }
}
