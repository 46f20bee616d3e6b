import AionLeadership
import AionModel
package import AionText

/// A key of `distributed.sharding`, bound to its property, which has the default. Reading,
/// checking, printing and the options of `aiond` all go by `all`.
package struct ShardingSetting: Sendable {
  /// What a setting has an effect on.
  package enum Scope: Sendable {
    /// Members compare these, because the plans would change with the leader.
    case maintenance
    case newTables
    /// It is accepted, and not shown.
    case nothing
  }

  /// Without its prefix.
  package let key: String
  package let scope: Scope
  package let summary: SettingSummary
  /// Its value, as it is written in a file.
  package let written: @Sendable (ShardingConfiguration) -> String
  let allowed: String
  let read: @Sendable (String, inout ShardingConfiguration) throws(ValueComplaint) -> Void
  let check: @Sendable (ShardingConfiguration) throws(ValueComplaint) -> Void

  private init<Value>(
    _ key: String, _ path: any WritableKeyPath<ShardingConfiguration, Value> & Sendable,
    _ form: ValueForm<Value>, scope: Scope = .maintenance, help: String
  ) {
    self.key = key
    self.scope = scope
    let name = SettingName(
      key: ShardingKey.filePrefix + key,
      environment: ShardingKey.environmentPrefix + key.uppercased())
    let standard = ShardingConfiguration()[keyPath: path]
    summary = Setting(name, form, standard: standard, help: help).summary
    allowed = form.allowed
    written = { form.written($0[keyPath: path]) }
    read = { text, values throws(ValueComplaint) in values[keyPath: path] = try form.parse(text) }
    check = { values throws(ValueComplaint) in try form.check(values[keyPath: path]) }
  }

  package var name: SettingName { summary.name }

  package static let shown = all.filter { $0.scope != .nothing }

  package static let all: [Self] = [
    Self(
      "enabled", \.enabled, .optional(.flag),
      help: """
        Whether the leader maintains shards by itself; unless set, it only adds and replaces \
        voters of granted and reported shards.
        """),
    Self(
      "auto_rebalance", \.autoRebalance, .flag,
      help: "Whether the leader maintains shards, on a timer and when a node comes or goes."),
    Self(
      "replication_factor", \.replicationFactor, .replicationFactor,
      help: "Voters of a shard: all of them, the leader included."),
    Self(
      "max_learners_per_shard", \.maxLearnersPerShard,
      .number(0...PlacementLimits.placementsPerShard - 1),
      help: "Learners that a shard may have at a time; with 0 nothing is repaired."),
    Self(
      "max_learners_per_node", \.maxLearnersPerNode, .number(0...1_000_000),
      help: "Learners that a node may have at a time."),
    Self(
      "leadership_max_transfers_per_maintenance", \.leadershipMaxTransfers, .number(0...1_000_000),
      help: """
        Leaderships that one maintenance pass moves for rebalancing; 0 moves none, and failover \
        goes on.
        """),
    Self(
      "leadership_min_load_delta", \.leadershipMinLoadDelta, .number(1...1_000_000),
      help: """
        By how many replicas two nodes must differ, or by how many that lead, before one moves; 1 \
        acts as 2.
        """),
    Self(
      "replica_balance", \.replicaBalance, .flag,
      help: "Whether maintenance also rebalances replicas, and removes surplus voters."),
    Self(
      "replica_balance_max_moves_per_maintenance", \.replicaBalanceMaxMoves, .number(1...1_000_000),
      help: "Replicas that one maintenance pass moves to widen the spread or to rebalance."),
    Self(
      "node_attributes", \.nodeAttributes, .nodeAttributes,
      help: "What is known of each node, such as its region, zone and disk."),
    Self(
      "placement_required_attributes", \.requiredAttributes, .constraints,
      help: "Attributes that a node must have to get replicas."),
    Self(
      "lease_preference_attributes", \.leasePreferences, .constraints,
      help: "Attributes of the nodes that should lead, the most important first."),
    Self(
      "placement_spread_attributes", \.spreadAttributes, .attributeNames,
      help: "Attributes in which a shard's replicas should differ, the most important first."),
    Self(
      "replace_after", \.replaceAfter, .duration(.zero ... .seconds(30 * 86_400)),
      help: """
        How long a node may be silent before its replicas are replaced; those of a node that is \
        marked down are replaced at once.
        """),
    Self(
      "settling_time", \.settlingTime, .duration(.zero ... .seconds(86_400)),
      help: "How long a node must be live before it takes a shard from a leader that works."),
    Self(
      "learner_timeout", \.tuning.learnerTimeout, .duration(.seconds(1) ... .seconds(30 * 86_400)),
      help: "How long a learner may make no progress before another node is tried."),
    Self(
      "catch_up_lag", \.tuning.elections.catchUpLag, .duration(.milliseconds(100) ... .seconds(60)),
      help: "How far a replica may be behind its leader, and still count as caught up."),
    Self(
      "catch_up_timeout", \.tuning.elections.catchUpTimeout,
      .duration(.seconds(1) ... .seconds(3_600)),
      help: "How long a hand-over, split or change of voters waits for voters to catch up."),
    Self(
      "hand_over_timeout", \.tuning.elections.handOverTimeout,
      .duration(.milliseconds(100) ... .seconds(3_600)),
      help: "How long a leader may finish its writes in a hand-over before it is failed over."),
    Self(
      "busy_timeout", \.tuning.elections.busyTimeout, .duration(.zero ... .seconds(86_400)),
      help:
        "How long a shard may take no writes while a replica that it waits for reports progress."),
    Self(
      "replace_failed_after", \.tuning.elections.replaceFailedAfter,
      .duration(.zero ... .seconds(30 * 86_400)),
      help: "How long a replica's engine may fail before the replica is replaced."),
    Self(
      "max_large_copies_per_node", \.tuning.largeCopies, .number(0...1_000_000),
      help: """
        Copies of 256 MiB or more that a node sends at a time, and that it receives; smaller ones \
        count by their size, and 0 means no limit.
        """),
    Self(
      "leadership_paced", \.tuning.pacesLeaders, .flag,
      help:
        "Whether the leaders of granted shards are rebalanced as fast as their hand-overs finish."),
    Self(
      "fill_mark", \.marks.fill, .number(1...100),
      help: "Percent of a node's disk up to which it gets replicas."),
    Self(
      "shed_mark", \.marks.shed, .number(1...100),
      help: "Percent of a node's disk above which it gives replicas away."),
    Self(
      "repair_mark", \.marks.repair, .number(1...100),
      help: "Percent of a node's disk up to which it gets replicas of shards that lack voters."),
    Self(
      "default_shard_count", \.defaultShardCount, .number(1...PlacementLimits.shardsPerNewTable),
      scope: .newTables,
      help: "Shards of a new table."),
    Self(
      "virtual_nodes_per_shard", \.virtualNodesPerShard, .number(0...1_000_000), scope: .nothing,
      help: "Does nothing: keys are spread over the shards themselves."),
  ]
}
