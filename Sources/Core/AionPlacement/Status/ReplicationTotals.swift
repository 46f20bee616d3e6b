package import AionCatalog
package import AionModel

/// The replication status of all shards of a control plane: the totals of
/// `ReplicationStatusSnapshot` for callers that need them regularly. The cost of an update depends
/// on the number of changes since the last one, not on the number of shards.
///
/// The table keeps the counted shards until the next update. So shards that have changed since take
/// memory twice.
package struct ReplicationTotals: Sendable {
  package private(set) var shards = ShardTotals()
  package private(set) var shardsWithLearners = 0
  package private(set) var learnerReplicas = 0

  private let settings: ReplicaPlacementPolicy
  private var stored = StoredRules()
  private var facts = ShardJudge.Facts([], lost: [])
  private var counted = ShardVersion()
  /// Those of policies that have or had shards.
  private(set) var byPolicy: [FoldedName: PolicyTotals] = [:]

  /// Shards by how many of their voters are live.
  package struct ShardTotals: Equatable, Sendable {
    package fileprivate(set) var all = 0
    package fileprivate(set) var withLiveQuorum = 0
    package fileprivate(set) var underReplicated = 0
    package fileprivate(set) var withoutAllVotersLive = 0
    package fileprivate(set) var withDownVoters = 0
    package fileprivate(set) var withMisplacedVoters = 0
    package fileprivate(set) var withLeaderDown = 0
    package fileprivate(set) var overReplicated = 0
    package fileprivate(set) var badlySpread = 0
    /// Shards that need a voter, which no node can take.
    package fileprivate(set) var withoutNode = 0

    package init() {}

    fileprivate mutating func count(
      _ findings: ShardJudge.Findings, by change: Int, _ replicationFactor: Int
    ) {
      let tally = findings.tally
      all += change
      if tally.hasLiveQuorum { withLiveQuorum += change }
      if tally.voters < replicationFactor { underReplicated += change }
      if tally.liveVoters < replicationFactor { withoutAllVotersLive += change }
      if tally.downVoters > 0 { withDownVoters += change }
      if tally.misplacedVoters > 0 { withMisplacedVoters += change }
      if !tally.isLeaderLive { withLeaderDown += change }
      if tally.voters > replicationFactor { overReplicated += change }
      if findings.isBadlySpread { badlySpread += change }
      if findings.lacksNode { withoutNode += change }
    }
  }

  /// - Parameter policy: The settings, which hold where no stored policy does.
  package init(policy: ReplicaPlacementPolicy) { settings = policy }

  /// Counts the changes since the last update. After a change of policies it counts all shards.
  ///
  /// - Parameter lost: The silent nodes whose replicas are to be replaced.
  package mutating func update(to snapshot: ClusterSnapshot, lost: Set<NodeID> = []) {
    let (nodes, before, now) = (snapshot.nodes(), stored, StoredRules(snapshot))
    if now.differsInPolicies(from: before) { self = Self(policy: settings) }
    stored = now
    let newest = ShardJudge.Facts(nodes, lost: lost)
    if newest != facts || now.differsInAttributes(from: before) {
      facts = newest
      let former = byPolicy.values
      (shards, byPolicy) = (ShardTotals(), [:])
      (shardsWithLearners, learnerReplicas) = (0, 0)
      for totals in former {
        for (replicas, number) in totals.shardsByNodes {
          count(replicas, by: number, under: totals.policy)
        }
      }
    }
    snapshot.forEachShardChanged(since: counted) { old, new in
      guard old != new else { return }
      if let old {
        count(ReplicaNodes(old.placements), by: -1, under: before.policy(of: old.key.table))
      }
      if let new {
        count(ReplicaNodes(new.placements), by: 1, under: now.policy(of: new.key.table))
      }
    }
    counted = snapshot.shardVersion
  }

  private mutating func count(
    _ replicas: ReplicaNodes, by change: Int, under policy: PlacementPolicy?
  ) {
    let (stored, settings, facts) = (stored, settings, facts)
    let findings = byPolicy[
      policy?.key ?? .settings,
      default: PolicyTotals(policy, rules: stored.rules(under: policy, settings), facts)
    ].count(replicas, by: change)
    shards.count(findings, by: change, policy?.voters ?? settings.replicationFactor)
    let learners = replicas.learners.count
    if learners > 0 { shardsWithLearners += change }
    learnerReplicas += learners * change
  }
}

/// The nodes with the replicas of a shard.
struct ReplicaNodes: Hashable {
  /// The leader's node first, then by ascending id.
  private(set) var voters: [NodeID] = []
  /// By ascending id.
  private(set) var learners: [NodeID] = []

  init(_ placements: [ShardPlacement]) {
    voters.reserveCapacity(placements.count)
    for placement in placements {
      switch placement.role {
      case .leader: voters.insert(placement.node, at: 0)
      case .follower: voters.append(placement.node)
      case .learner: learners.append(placement.node)
      }
    }
  }

  func contains(_ node: NodeID) -> Bool { voters.contains(node) || learners.contains(node) }
}
