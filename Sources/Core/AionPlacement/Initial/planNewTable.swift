public import AionModel

/// Plans the placements of a new table's shards, which are numbered from 0, by the policy of the
/// configuration (`planInitialPlacements`).
///
/// - Parameters:
///   - shardCount: nil: `ShardingConfiguration.defaultShardCount`.
///   - existing: The load of each node by existing shards, of any database.
/// - Throws: `noCandidates` when there is no node for a first replica.
public func planNewTable(
  _ table: TableKey, on nodes: [NodeDescriptor], configuration: ShardingConfiguration,
  shardCount: Int? = nil, beside existing: [NodeID: ReplicaCounts] = [:]
) throws(PlacementRefusal) -> [InitialPlacementPlan] {
  let keys = (0..<UInt32(clamping: shardCount ?? configuration.defaultShardCount)).map {
    ShardKey(database: table.database, relation: table.relation, shard: ShardID($0))
  }
  return try planInitialPlacements(
    of: keys, on: nodes, policy: configuration.policy, beside: existing)
}
