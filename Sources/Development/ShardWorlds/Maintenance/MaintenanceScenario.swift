import AionModel
package import AionPlacement
package import AionSimulation

/// The size, settings and faults of one `MaintenanceWorld`, as a seed decides them.
package struct MaintenanceScenario: Sendable {
  /// The faults of a run.
  package enum Weather: String, Sendable, CaseIterable {
    /// Nodes crash, restart or are cut off, always for less than `replace_after`.
    case brief
    /// Nodes also stay away, die and lose disks. Operators drain and mark them, and place learners.
    case rough
    /// As `rough`, and the learners on one node make no progress.
    case stalling
  }

  package let seed: UInt64
  package var weather: Weather
  package var rules = MaintenanceRules()
  /// Whether the engine reports followers, or only leaders and learners.
  package var reportsFollowers: Bool
  /// Whether there are tables under stored policies, and operators who change those, split shards
  /// and pause maintenance. Not for `brief` weather, in which nothing may be copied.
  package var hasPolicies: Bool
  package let nodesPerZone: Int
  package let shardCount: Int
  /// How long faults occur.
  package let duration = Span.seconds(200)

  static let zones = ["a", "b", "c"]

  package init(seed: UInt64) {
    var generator = SplitMix64(seed: seed, concern: 1)
    self.seed = seed
    weather = generator.one(of: [.brief, .rough, .rough, .stalling])
    reportsFollowers = generator.below(6) > 0
    nodesPerZone = generator.number(in: 2...4)
    shardCount = generator.number(in: 6...24)
    // The planted bugs are known to show in the first hundred seeds as they are.
    hasPolicies = seed > 100 && seed.isMultiple(of: 2) && weather != .brief
    rules.replaceAfter = .seconds(30)
    rules.settlingTime = .seconds(8)
    rules.learnerTimeout = .seconds(20)
    rules.policy.replicationFactor = generator.one(of: [2, 3, 3, 3, 3, nodesPerZone > 2 ? 5 : 3])
    rules.policy.spreadAttributes = ["zone"]
    for (node, zone) in nodes {
      rules.policy.nodeAttributes[node] = [NodeAttributeConstraint(key: "zone", value: zone)]
    }
    if generator.below(4) == 0 {
      rules.policy.leasePreferences = [NodeAttributeConstraint(key: "zone", value: "a")]
    }
    rules.options.repair.maxLearnersPerNode = generator.one(of: [1, 1, 2, 64])
    rules.options.repair.maxLearnersPerShard = generator.one(of: [1, 1, 2])
    rules.options.repair.maxRepairs = generator.one(of: [2, 1_024])
    rules.options.maxSpreadMoves = generator.one(of: [1, 16])
    if weather == .rough, generator.below(3) == 0 {
      rules.options.replicaBalance = ReplicaBalanceOptions()
    }
  }

  /// Zone by zone, in the order of their ids.
  var nodes: [(id: NodeID, zone: String)] {
    Self.zones.flatMap { zone in
      (1...nodesPerZone).map { (NodeID(stringLiteral: "\(zone)\($0)"), zone) }
    }
  }

  /// Shards of two databases, with the widest spread.
  var shards: [ShardDescriptor] {
    var generator = SplitMix64(seed: seed, concern: 2)
    let nodes = nodes
    return (0..<shardCount).map { number in
      let key = ShardKey(
        database: DatabaseID(UInt32(2 + number % 2)), relation: 1, shard: ShardID(UInt32(number)))
      let first = Self.zones.map { _ in generator.below(nodesPerZone) }
      let placements = (0..<rules.policy.replicationFactor).map { voter in
        let zone = (number + voter) % Self.zones.count
        let place = (first[zone] + voter / Self.zones.count) % nodesPerZone
        return ShardPlacement(
          shard: key.shard, node: nodes[zone * nodesPerZone + place].id,
          role: voter == 0 ? .leader : .follower)
      }
      return ShardDescriptor(key: key, placements: placements)
    }
  }
}
