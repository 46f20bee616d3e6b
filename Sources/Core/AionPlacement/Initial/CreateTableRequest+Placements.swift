package import AionCatalog
package import AionModel

extension CreateTableRequest {
  /// The replicas of each shard; none if no node can take them.
  package func placements(
    ofShards count: Int, in state: ClusterSnapshot, by settings: ReplicaPlacementPolicy,
    observed: ClusterObservations = ClusterObservations()
  ) -> [[ShardPlacement]] {
    let stored = policy.flatMap(state.policy(named:)) ?? state.policy(of: .database(database))
    let keys = (0..<UInt32(clamping: count)).map {
      ShardKey(database: database, relation: id ?? state.cluster.lastTableID, shard: ShardID($0))
    }
    let rules = settings.overridden(by: stored, in: state)
    var unable = HostRules(state).unable(among: state.nodes(), for: leadership ?? .recorded)
    // Placed all the same, the table is refused with the cause: its node has no host.
    if unable.count == state.nodeRecords.count { unable = [] }
    let load = Dictionary(uniqueKeysWithValues: state.replicaCounts())
    func placements(on nodes: [NodeDescriptor]) -> [[ShardPlacement]] {
      let plans = try? planInitialPlacements(
        of: keys, on: nodes.filter { !unable.contains($0.id) }, policy: rules,
        beside: load, observed: observed)
      return plans?.map(\.shard.placements) ?? []
    }
    func grants(_ node: NodeID) -> Bool { state.host(of: node)?.leadership == .granted }
    let voters = placements(on: state.nodes())
    guard let first = voters.first, first.count < rules.replicationFactor,
      leadership ?? .granted == .granted, first.allSatisfy({ grants($0.node) })
    else { return voters }
    // Nodes that are away get learners, which the elector promotes when their nodes return.
    var nodes = state.nodes()
    for place in nodes.indices where nodes[place].isSilent && grants(nodes[place].id) {
      nodes[place].isLive = true
    }
    return zip(voters, placements(on: nodes)).map { voters, complete in
      let away = complete.filter { !state.isLive($0.node) }.prefix(
        max(0, rules.replicationFactor - voters.count))
      return voters + away.map { ShardPlacement(shard: $0.shard, node: $0.node, role: .learner) }
    }
  }
}
