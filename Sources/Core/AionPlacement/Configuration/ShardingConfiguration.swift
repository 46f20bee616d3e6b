import AionCatalog
public import AionModel
import AionText

/// The configuration of sharding. Set its properties, or read them from sources.
///
/// Values from sources are checked at once. Others are checked when a control plane uses them.
public struct ShardingConfiguration: Hashable, Sendable {
  /// Whether all maintenance runs automatically. While it was never set, it reads as false, and a
  /// server only adds and replaces the voters of granted and reported shards. Set it to false to
  /// turn that off, too.
  public var isEnabled: Bool {
    get { enabled == true }
    set { enabled = newValue }
  }
  /// Nil while it was never set.
  package var enabled: Bool?
  /// Whether maintenance runs automatically: when a node comes or goes, and on a timer.
  public var autoRebalance = true
  /// The number of voters of a shard, the leader included. Voters and learners together are at most
  /// 64.
  public var replicationFactor = ReplicaPlacementPolicy().replicationFactor
  /// Learners that a shard may have at a time. With 0 no learner is added, so nothing is repaired.
  public var maxLearnersPerShard = ReplicaRepairOptions().maxLearnersPerShard
  /// Learners that a node may have at a time.
  public var maxLearnersPerNode = ReplicaRepairOptions().maxLearnersPerNode
  /// Leaders that one maintenance pass moves to even out load. 0 turns this balancing off, but not
  /// failover and repair.
  public var leadershipMaxTransfers = LeadershipBalanceOptions().maxTransfers
  /// The difference between two nodes, in leaders or in replicas, from which on one moves.
  public var leadershipMinLoadDelta = LeadershipBalanceOptions().minLoadDelta
  /// Whether maintenance also moves replicas to even out load, and removes surplus voters.
  public var replicaBalance = false
  /// Replicas that one maintenance pass moves to widen the spread or even out load.
  public var replicaBalanceMaxMoves = ReplicaBalanceOptions().maxMoves
  /// The attributes of each node, such as its region, zone and disk.
  public var nodeAttributes: [NodeID: [NodeAttributeConstraint]] = [:]
  /// Attributes that a node must have to get replicas.
  public var requiredAttributes: [NodeAttributeConstraint] = []
  /// Attributes of the nodes that should lead, the most important first.
  public var leasePreferences: [NodeAttributeConstraint] = []
  /// Attributes in which the replicas of a shard should differ, the most important first.
  public var spreadAttributes: [String] = []
  /// How long a node may be silent before its replicas are replaced.
  public var replaceAfter: Duration {
    get { tuning.replaceAfter }
    set { tuning.replaceAfter = newValue }
  }
  /// How long a node must be live before it takes a shard from a leader that works.
  public var settlingTime: Duration {
    get { tuning.settlingTime }
    set { tuning.settlingTime = newValue }
  }
  /// How full placement lets a disk become.
  public var marks: SpaceMarks {
    get { tuning.marks }
    set { tuning.marks = newValue }
  }
  /// The number of shards of a new table (`planNewTable`).
  public var defaultShardCount = 1
  var virtualNodesPerShard = 1
  /// The settings that the leader takes as they are. `rules` adds the others.
  var tuning = MaintenanceRules()
  /// The origins of values that are not defaults, by `ShardingSetting.key`.
  private var origins: [String: ConfigurationOrigin] = [:]

  /// A configuration with all defaults.
  public init() {}

  /// - Parameter sources: The sources by priority, such as the environment before a file. For each
  ///   key, the first source that has it counts.
  /// - Throws: All wrong values and misspelled names, with the allowed ones.
  public init(from sources: [ConfigurationSource]) throws(ConfigurationRefusal) {
    let reading = ShardingReading(sources)
    if let refusal = reading.refusal { throw refusal }
    self = reading.values
    origins = reading.given.mapValues(\.origin)
  }

  /// Checks the numbers and times by the rules for a file.
  ///
  /// - Throws: `Refusals.invalidArgument`, with each wrong value and the allowed ones.
  package func check() throws(ClusterError) {
    if let refusal = ShardingReading(checking: self).refusal {
      throw Refusals.invalidArgument(refusal.description)
    }
  }

  /// The source of the key's value, or that it is the default.
  public func origin(of key: ShardingKey) -> ConfigurationOrigin {
    origins[key.rawValue] ?? .standard
  }

  /// The source of the value of a key for new tables, or that it is the default.
  public func origin(of key: NewTableKey) -> ConfigurationOrigin {
    origins[key.rawValue] ?? .standard
  }

  package func origin(of setting: ShardingSetting) -> ConfigurationOrigin {
    origins[setting.key] ?? .standard
  }

  /// A warning for each key that is set but has no effect.
  public var warnings: [String] {
    guard case .source(let source, let name) = origin(of: .virtualNodesPerShard) else { return [] }
    return ["\(name) (\(source)) does nothing: keys are spread over the shards themselves"]
  }

  /// The rules for placing replicas.
  public var policy: ReplicaPlacementPolicy {
    ReplicaPlacementPolicy(
      replicationFactor: replicationFactor, nodeAttributes: nodeAttributes,
      requiredAttributes: requiredAttributes, leasePreferences: leasePreferences,
      spreadAttributes: spreadAttributes)
  }

  /// The options of a maintenance pass. Repairs add learners first, and a narrow spread is mended.
  public var maintenance: ReplicationMaintenanceOptions {
    var options = ReplicationMaintenanceOptions(
      repair: ReplicaRepairOptions(
        repairMode: .learnerFirst, maxLearnersPerShard: maxLearnersPerShard,
        maxLearnersPerNode: maxLearnersPerNode),
      leadership: LeadershipBalanceOptions(
        maxTransfers: leadershipMaxTransfers, minLoadDelta: leadershipMinLoadDelta),
      replicaBalance: replicaBalance
        ? ReplicaBalanceOptions(
          maxMoves: replicaBalanceMaxMoves, minLoadDelta: leadershipMinLoadDelta) : nil)
    options.maxSpreadMoves = replicaBalanceMaxMoves
    return options
  }

  package var rules: MaintenanceRules {
    var rules = tuning
    rules.policy = policy
    rules.options = maintenance
    return rules
  }
}
