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

  private let policy: ReplicaPlacementPolicy
  private var counted = ShardVersion()
  private var judge: ShardJudge
  /// The number of shards for each set of nodes with their replicas. When a node goes down, each
  /// set is counted again, not each shard.
  private var shardsByNodes: [ReplicaNodes: Int] = [:]
  /// The same for each draining node, with the shards that it has a replica of.
  private var shardsByDrainingNode: [NodeID: [ReplicaNodes: Int]] = [:]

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

  package init(policy: ReplicaPlacementPolicy) {
    self.policy = policy
    judge = ShardJudge(ShardJudge.Facts([], lost: []), policy: policy)
  }

  /// Counts the changes since the last update.
  ///
  /// - Parameter lost: The silent nodes whose replicas are to be replaced.
  package mutating func update(to snapshot: ClusterSnapshot, lost: Set<NodeID> = []) {
    let nodes = snapshot.nodes()
    let facts = ShardJudge.Facts(nodes, lost: lost)
    if facts != judge.facts {
      judge = ShardJudge(facts, policy: policy)
      shards = ShardTotals()
      for (replicas, count) in shardsByNodes {
        shards.count(judge.findings(of: replicas), by: count, policy.replicationFactor)
      }
    }
    snapshot.forEachShardChanged(since: counted) { old, new in
      guard old != new else { return }
      if let old { count(old, by: -1) }
      if let new { count(new, by: 1) }
    }
    counted = snapshot.shardVersion
    follow(nodes.filter(\.isDraining).map(\.id))
  }

  private mutating func follow(_ draining: [NodeID]) {
    for node in Array(shardsByDrainingNode.keys) where !draining.contains(node) {
      shardsByDrainingNode[node] = nil
    }
    for node in draining where shardsByDrainingNode[node] == nil {
      shardsByDrainingNode[node] = shardsByNodes.filter { $0.key.contains(node) }
    }
  }

  private mutating func count(_ shard: ShardDescriptor, by change: Int) {
    let replicas = ReplicaNodes(shard.placements)
    shards.count(judge.findings(of: replicas), by: change, policy.replicationFactor)
    let count = shardsByNodes[replicas, default: 0] + change
    shardsByNodes[replicas] = count == 0 ? nil : count
    if !shardsByDrainingNode.isEmpty {
      for node in replicas.voters + replicas.learners where shardsByDrainingNode[node] != nil {
        shardsByDrainingNode[node]?[replicas] = count == 0 ? nil : count
      }
    }
    let learners = replicas.learners.count
    if learners > 0 { shardsWithLearners += change }
    learnerReplicas += learners * change
  }

  /// Calls `body` for each set of nodes that has the replicas of shards, among them one on this
  /// draining node, with the number of these shards.
  func forEachGroup(
    onDraining node: NodeID,
    _ body: (_ replicas: ReplicaNodes, _ tally: ShardTally, _ count: Int) -> Void
  ) {
    var judge = judge
    for (replicas, count) in shardsByDrainingNode[node] ?? [:] {
      body(replicas, judge.findings(of: replicas).tally, count)
    }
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
