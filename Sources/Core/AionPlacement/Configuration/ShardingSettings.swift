import AionLeadership
package import AionModel
package import AionText

/// The settings of sharding, each declared once. Limits have the defaults of the planners' options.
package enum ShardingSettings {
  private static let repair = ReplicaRepairOptions()
  private static let leadership = LeadershipBalanceOptions()
  private static let balance = ReplicaBalanceOptions()
  private static let rules = MaintenanceRules()

  package static let enabled = Setting(
    name(.enabled), .flag, standard: false,
    help: "Whether sharding is on; without it the leader maintains no shards by itself.")
  package static let autoRebalance = Setting(
    name(.autoRebalance), .flag, standard: true,
    help: "Whether the leader maintains shards, on a timer and when a node comes or goes.")
  package static let replicationFactor = Setting(
    name(.replicationFactor), .replicationFactor,
    standard: ReplicaPlacementPolicy().replicationFactor,
    help: "Voters of a shard: all of them, the leader included.")
  package static let maxLearnersPerShard = Setting(
    name(.maxLearnersPerShard), .number(0...PlacementLimits.placementsPerShard - 1),
    standard: repair.maxLearnersPerShard,
    help: "Learners that a shard may have at a time; with 0 nothing is repaired.")
  package static let maxLearnersPerNode = Setting(
    name(.maxLearnersPerNode), .number(0...1_000_000), standard: repair.maxLearnersPerNode,
    help: "Learners that a node may have at a time.")
  package static let leadershipMaxTransfers = Setting(
    name(.leadershipMaxTransfers), .number(0...1_000_000), standard: leadership.maxTransfers,
    help: """
      Leaderships that one maintenance pass moves for rebalancing; 0 moves none, and failover \
      goes on.
      """)
  package static let leadershipMinLoadDelta = Setting(
    name(.leadershipMinLoadDelta), .number(1...1_000_000), standard: leadership.minLoadDelta,
    help: """
      By how many replicas two nodes must differ, or by how many that lead, before one moves; 1 \
      acts as 2.
      """)
  package static let replicaBalance = Setting(
    name(.replicaBalance), .flag, standard: false,
    help: "Whether maintenance also rebalances replicas, and removes surplus voters.")
  package static let replicaBalanceMaxMoves = Setting(
    name(.replicaBalanceMaxMoves), .number(1...1_000_000), standard: balance.maxMoves,
    help: "Replicas that one maintenance pass moves to widen the spread or to rebalance.")
  package static let nodeAttributes = Setting(
    name(.nodeAttributes), .nodeAttributes, standard: [:],
    help: "What is known of each node, such as its region, zone and disk.")
  package static let requiredAttributes = Setting(
    name(.requiredAttributes), .constraints, standard: [],
    help: "Attributes that a node must have to get replicas.")
  package static let leasePreferences = Setting(
    name(.leasePreferences), .constraints, standard: [],
    help: "Attributes of the nodes that should lead, the most important first.")
  package static let spreadAttributes = Setting(
    name(.spreadAttributes), .attributeNames, standard: [],
    help: "Attributes in which a shard's replicas should differ, the most important first.")

  package static let replaceAfter = Setting(
    name(.replaceAfter), .duration(.zero ... .seconds(30 * 86_400)), standard: rules.replaceAfter,
    help: """
      How long a node may be silent before its replicas are replaced; those of a node that is \
      marked down are replaced at once.
      """)
  package static let settlingTime = Setting(
    name(.settlingTime), .duration(.zero ... .seconds(86_400)), standard: rules.settlingTime,
    help: "How long a node must be live before it takes a shard from a leader that works.")
  package static let learnerTimeout = Setting(
    name(.learnerTimeout), .duration(.seconds(1) ... .seconds(30 * 86_400)),
    standard: rules.learnerTimeout,
    help: "How long a learner may make no progress before another node is tried.")
  package static let catchUpLag = Setting(
    name(.catchUpLag), .duration(.milliseconds(100) ... .seconds(60)),
    standard: rules.elections.catchUpLag,
    help: "How far a replica may be behind its leader, and still count as caught up.")
  package static let catchUpTimeout = Setting(
    name(.catchUpTimeout), .duration(.seconds(1) ... .seconds(3_600)),
    standard: rules.elections.catchUpTimeout,
    help: "How long a hand-over, split or change of voters waits for voters to catch up.")
  package static let handOverTimeout = Setting(
    name(.handOverTimeout), .duration(.milliseconds(100) ... .seconds(3_600)),
    standard: rules.elections.handOverTimeout,
    help: "How long a leader may finish its writes in a hand-over before it is failed over.")
  package static let busyTimeout = Setting(
    name(.busyTimeout), .duration(.zero ... .seconds(86_400)),
    standard: rules.elections.busyTimeout,
    help: "How long a shard may take no writes while a replica that it waits for reports progress.")
  package static let replaceFailedAfter = Setting(
    name(.replaceFailedAfter), .duration(.zero ... .seconds(30 * 86_400)),
    standard: rules.elections.replaceFailedAfter,
    help: "How long a replica's engine may fail before the replica is replaced.")

  package static let maxLargeCopies = Setting(
    name(.maxLargeCopies), .number(0...1_000_000), standard: rules.largeCopies,
    help: """
      Copies of 256 MiB or more that a node sends at a time, and that it receives; smaller ones \
      count by their size, and 0 means no limit.
      """)
  package static let leadershipPaced = Setting(
    name(.leadershipPaced), .flag, standard: rules.pacesLeaders,
    help: "Whether the leaders of granted shards are rebalanced as fast as their hand-overs finish."
  )

  package static let fillMark = Setting(
    name(.fillMark), .number(1...100), standard: rules.marks.fill,
    help: "Percent of a node's disk up to which it gets replicas.")

  package static let shedMark = Setting(
    name(.shedMark), .number(1...100), standard: rules.marks.shed,
    help: "Percent of a node's disk above which it gives replicas away.")

  package static let repairMark = Setting(
    name(.repairMark), .number(1...100), standard: rules.marks.repair,
    help: "Percent of a node's disk up to which it gets replicas of shards that lack voters.")

  package static let defaultShardCount = Setting(
    name(.defaultShardCount), .number(1...PlacementLimits.shardsPerNewTable), standard: 1,
    help: "Shards of a new table.")
  /// Accepted, but without effect, so it is not listed.
  static let virtualNodesPerShard = Setting(
    name(.virtualNodesPerShard), .number(0...1_000_000), standard: 1,
    help: "Does nothing: keys are spread over the shards themselves.")

  /// The name, default and help of a key, for people.
  package static func summary(of key: ShardingKey) -> SettingSummary {
    switch key {
    case .enabled: enabled.summary
    case .autoRebalance: autoRebalance.summary
    case .replicationFactor: replicationFactor.summary
    case .maxLearnersPerShard: maxLearnersPerShard.summary
    case .maxLearnersPerNode: maxLearnersPerNode.summary
    case .leadershipMaxTransfers: leadershipMaxTransfers.summary
    case .leadershipMinLoadDelta: leadershipMinLoadDelta.summary
    case .replicaBalance: replicaBalance.summary
    case .replicaBalanceMaxMoves: replicaBalanceMaxMoves.summary
    case .nodeAttributes: nodeAttributes.summary
    case .requiredAttributes: requiredAttributes.summary
    case .leasePreferences: leasePreferences.summary
    case .spreadAttributes: spreadAttributes.summary
    }
  }

  package static func summary(of key: MaintenanceKey) -> SettingSummary {
    switch key {
    case .replaceAfter: replaceAfter.summary
    case .settlingTime: settlingTime.summary
    case .learnerTimeout: learnerTimeout.summary
    case .catchUpLag: catchUpLag.summary
    case .catchUpTimeout: catchUpTimeout.summary
    case .handOverTimeout: handOverTimeout.summary
    case .busyTimeout: busyTimeout.summary
    case .replaceFailedAfter: replaceFailedAfter.summary
    case .maxLargeCopies: maxLargeCopies.summary
    case .leadershipPaced: leadershipPaced.summary
    case .fillMark: fillMark.summary
    case .shedMark: shedMark.summary
    case .repairMark: repairMark.summary
    }
  }

  private static func name(_ key: MaintenanceKey) -> SettingName { SettingName(key) }

  private static func name(_ key: ShardingKey) -> SettingName { SettingName(key) }

  private static func name(_ key: NewTableKey) -> SettingName { SettingName(key) }
}

extension SettingName {
  package init(_ key: ShardingKey) {
    self.init(key: key.fileName, environment: key.environmentName)
  }

  package init(_ key: MaintenanceKey) {
    self.init(key: key.fileName, environment: key.environmentName)
  }

  package init(_ key: NewTableKey) {
    self.init(key: key.fileName, environment: key.environmentName)
  }
}
