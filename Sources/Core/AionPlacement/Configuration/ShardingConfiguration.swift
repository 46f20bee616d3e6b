import AionCatalog
import AionLeadership
public import AionModel
import AionText

/// The configuration of sharding. Set its properties, or read them from sources.
///
/// Values from sources are checked at once. Others are checked when a control plane uses them.
public struct ShardingConfiguration: Hashable, Sendable {
  /// Whether sharding is on. If not, maintenance never runs automatically.
  public var isEnabled = ShardingSettings.enabled.standard
  /// Whether maintenance runs automatically: when a node comes or goes, and on a timer.
  public var autoRebalance = ShardingSettings.autoRebalance.standard
  /// The number of voters of a shard, the leader included. Voters and learners together are at most
  /// 64.
  public var replicationFactor = ShardingSettings.replicationFactor.standard
  /// Learners that a shard may have at a time. With 0 no learner is added, so nothing is repaired.
  public var maxLearnersPerShard = ShardingSettings.maxLearnersPerShard.standard
  /// Learners that a node may have at a time.
  public var maxLearnersPerNode = ShardingSettings.maxLearnersPerNode.standard
  /// Leaders that one maintenance pass moves to even out load. 0 turns this balancing off, but not
  /// failover and repair.
  public var leadershipMaxTransfers = ShardingSettings.leadershipMaxTransfers.standard
  /// The difference between two nodes, in leaders or in replicas, from which on one moves.
  public var leadershipMinLoadDelta = ShardingSettings.leadershipMinLoadDelta.standard
  /// Whether maintenance also moves replicas to even out load, and removes surplus voters.
  public var replicaBalance = ShardingSettings.replicaBalance.standard
  /// Replicas that one maintenance pass moves to widen the spread or even out load.
  public var replicaBalanceMaxMoves = ShardingSettings.replicaBalanceMaxMoves.standard
  /// The attributes of each node, such as its region, zone and disk.
  public var nodeAttributes = ShardingSettings.nodeAttributes.standard
  /// Attributes that a node must have to get replicas.
  public var requiredAttributes = ShardingSettings.requiredAttributes.standard
  /// Attributes of the nodes that should lead, the most important first.
  public var leasePreferences = ShardingSettings.leasePreferences.standard
  /// Attributes in which the replicas of a shard should differ, the most important first.
  public var spreadAttributes = ShardingSettings.spreadAttributes.standard
  /// How long a node may be silent before its replicas are replaced.
  public var replaceAfter = ShardingSettings.replaceAfter.standard
  /// How long a node must be live before it takes a shard from a leader that works.
  public var settlingTime = ShardingSettings.settlingTime.standard
  /// How long a learner may make no progress before a server tries another node.
  package private(set) var learnerTimeout = ShardingSettings.learnerTimeout.standard
  private(set) var elections = ElectorRules()
  private(set) var largeCopies = ShardingSettings.maxLargeCopies.standard
  private(set) var pacesLeaders = ShardingSettings.leadershipPaced.standard
  /// How full placement lets a disk become.
  public var marks = SpaceMarks()
  /// The number of shards of a new table (`planNewTable`).
  public var defaultShardCount = ShardingSettings.defaultShardCount.standard
  private var virtualNodesPerShard = ShardingSettings.virtualNodesPerShard.standard
  /// The origins of values that are not defaults, by the settings' keys in a file.
  private var origins: [String: ConfigurationOrigin] = [:]

  /// A configuration with all defaults.
  public init() {}

  /// - Parameter sources: The sources by priority, such as the environment before a file. For each
  ///   key, the first source that has it counts.
  /// - Throws: All wrong values and misspelled names, with the allowed ones.
  public init(from sources: [ConfigurationSource]) throws(ConfigurationRefusal) {
    var reading = ShardingReading(sources)
    reading.set(\.isEnabled, ShardingSettings.enabled, in: &self)
    reading.set(\.autoRebalance, ShardingSettings.autoRebalance, in: &self)
    reading.set(\.replicationFactor, ShardingSettings.replicationFactor, in: &self)
    reading.set(\.maxLearnersPerShard, ShardingSettings.maxLearnersPerShard, in: &self)
    reading.set(\.maxLearnersPerNode, ShardingSettings.maxLearnersPerNode, in: &self)
    reading.set(\.leadershipMaxTransfers, ShardingSettings.leadershipMaxTransfers, in: &self)
    reading.set(\.leadershipMinLoadDelta, ShardingSettings.leadershipMinLoadDelta, in: &self)
    reading.set(\.replicaBalance, ShardingSettings.replicaBalance, in: &self)
    reading.set(\.replicaBalanceMaxMoves, ShardingSettings.replicaBalanceMaxMoves, in: &self)
    reading.set(\.nodeAttributes, ShardingSettings.nodeAttributes, in: &self)
    reading.set(\.requiredAttributes, ShardingSettings.requiredAttributes, in: &self)
    reading.set(\.leasePreferences, ShardingSettings.leasePreferences, in: &self)
    reading.set(\.spreadAttributes, ShardingSettings.spreadAttributes, in: &self)
    reading.set(\.replaceAfter, ShardingSettings.replaceAfter, in: &self)
    reading.set(\.settlingTime, ShardingSettings.settlingTime, in: &self)
    reading.set(\.learnerTimeout, ShardingSettings.learnerTimeout, in: &self)
    reading.set(\.elections.catchUpLag, ShardingSettings.catchUpLag, in: &self)
    reading.set(\.elections.catchUpTimeout, ShardingSettings.catchUpTimeout, in: &self)
    reading.set(\.elections.handOverTimeout, ShardingSettings.handOverTimeout, in: &self)
    reading.set(\.elections.busyTimeout, ShardingSettings.busyTimeout, in: &self)
    reading.set(\.elections.replaceFailedAfter, ShardingSettings.replaceFailedAfter, in: &self)
    reading.set(\.defaultShardCount, ShardingSettings.defaultShardCount, in: &self)
    reading.set(\.virtualNodesPerShard, ShardingSettings.virtualNodesPerShard, in: &self)
    reading.set(\.largeCopies, ShardingSettings.maxLargeCopies, in: &self)
    reading.set(\.pacesLeaders, ShardingSettings.leadershipPaced, in: &self)
    reading.set(\.marks.fill, ShardingSettings.fillMark, in: &self)
    reading.set(\.marks.shed, ShardingSettings.shedMark, in: &self)
    reading.set(\.marks.repair, ShardingSettings.repairMark, in: &self)
    reading.checkReplicas(of: self)
    reading.check(marks)
    origins = reading.origins
    if !reading.problems.isEmpty { throw ConfigurationRefusal(problems: reading.problems) }
  }

  /// Checks the numbers and times by the rules for a file.
  ///
  /// - Throws: `Refusals.invalidArgument`, with each wrong value and the allowed ones.
  package func check() throws(ClusterError) {
    let lists: [ShardingKey] = [
      .nodeAttributes, .requiredAttributes, .leasePreferences, .spreadAttributes,
    ]
    var values = [NewTableKey.defaultShardCount.fileName: "\(defaultShardCount)"]
    for key in ShardingKey.allCases where !lists.contains(key) {
      values[key.fileName] = value(of: key)
    }
    for key in MaintenanceKey.allCases { values[key.fileName] = value(of: key) }
    let source = ConfigurationSource(name: "ShardingConfiguration", nameOf: \.fileName) {
      [values] in values[$0]
    }
    do throws(ConfigurationRefusal) { _ = try Self(from: [source]) } catch {
      throw Refusals.invalidArgument(error.description)
    }
  }

  /// The source of the key's value, or that it is the default.
  public func origin(of key: ShardingKey) -> ConfigurationOrigin {
    origins[key.fileName] ?? .standard
  }

  /// The source of the value of a key for new tables, or that it is the default.
  public func origin(of key: NewTableKey) -> ConfigurationOrigin {
    origins[key.fileName] ?? .standard
  }

  package func origin(of key: MaintenanceKey) -> ConfigurationOrigin {
    origins[key.fileName] ?? .standard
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
    var rules = MaintenanceRules()
    rules.policy = policy
    rules.options = maintenance
    rules.replaceAfter = replaceAfter
    rules.settlingTime = settlingTime
    rules.learnerTimeout = learnerTimeout
    rules.elections = elections
    rules.marks = marks
    rules.largeCopies = largeCopies
    rules.pacesLeaders = pacesLeaders
    return rules
  }
}
