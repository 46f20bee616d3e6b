/// The keys of sharding's configuration.
///
/// A key is called `distributed.sharding.replication_factor` in a file, and
/// `AIONDB_SHARDING_REPLICATION_FACTOR` in the environment.
public enum ShardingKey: String, Hashable, Sendable, CaseIterable {
  case enabled
  case autoRebalance = "auto_rebalance"
  case replicationFactor = "replication_factor"
  case maxLearnersPerShard = "max_learners_per_shard"
  case maxLearnersPerNode = "max_learners_per_node"
  case leadershipMaxTransfers = "leadership_max_transfers_per_maintenance"
  case leadershipMinLoadDelta = "leadership_min_load_delta"
  case replicaBalance = "replica_balance"
  case replicaBalanceMaxMoves = "replica_balance_max_moves_per_maintenance"
  case nodeAttributes = "node_attributes"
  case requiredAttributes = "placement_required_attributes"
  case leasePreferences = "lease_preference_attributes"
  case spreadAttributes = "placement_spread_attributes"

  package static let filePrefix = "distributed.sharding."
  package static let environmentPrefix = "AIONDB_SHARDING_"

  /// `distributed.sharding.replication_factor`
  package var fileName: String { Self.filePrefix + rawValue }

  /// `AIONDB_SHARDING_REPLICATION_FACTOR`
  package var environmentName: String { Self.environmentPrefix + rawValue.uppercased() }
}

/// The keys of sharding's configuration for new tables. They have the same prefixes as those of
/// `ShardingKey`.
public enum NewTableKey: String, Hashable, Sendable, CaseIterable {
  case defaultShardCount = "default_shard_count"
  /// Accepted, but without effect: keys are spread over the shards themselves, without virtual
  /// nodes.
  case virtualNodesPerShard = "virtual_nodes_per_shard"

  public var fileName: String { ShardingKey.filePrefix + rawValue }

  package var environmentName: String { ShardingKey.environmentPrefix + rawValue.uppercased() }
}
