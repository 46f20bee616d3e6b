package import AionCatalog
public import AionModel

/// The replication status of a set of shards.
public struct ReplicationStatusSnapshot: Hashable, Sendable, Codable {
  public private(set) var totalShards = 0
  /// Shards with more than half of their voters on nodes that are not down.
  public private(set) var shardsWithLiveQuorum = 0
  /// Shards with fewer voters than the replication factor, live or not.
  public private(set) var underReplicatedShards = 0
  /// Shards with fewer live voters than the replication factor. The restart of a node is enough for
  /// that.
  public private(set) var shardsWithoutAllVotersLive = 0
  public private(set) var shardsWithDownVoters = 0
  /// Shards with a voter on a registered node that lacks a required attribute.
  public private(set) var shardsWithMisplacedVoters = 0
  public private(set) var shardsWithLearners = 0
  public private(set) var learnerReplicas = 0
  /// The status of each shard, in the order of their keys.
  public private(set) var shards: [ShardReplicationStatus] = []
  /// The status of each node, in the order of their ids. Includes unregistered nodes that have
  /// replicas.
  public private(set) var nodes: [NodeReplicationStatus] = []

  public var shardsWithoutLiveQuorum: Int { totalShards - shardsWithLiveQuorum }

  /// Whether each shard has all its voters, all of them live.
  public var isFullyReplicated: Bool { underReplicatedShards == 0 && shardsWithDownVoters == 0 }

  /// - Parameter replicationFactor: Voters that each shard should have, the leader included.
  public init(
    of shards: [ShardDescriptor], on nodes: [NodeDescriptor], replicationFactor: Int
  ) {
    self.init(
      of: shards, on: nodes, policy: ReplicaPlacementPolicy(replicationFactor: replicationFactor))
  }

  /// Checks against the policy, its required attributes included.
  public init(
    of shards: [ShardDescriptor], on nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy
  ) {
    let replicationFactor = policy.replicationFactor
    let table = ReplicaTable(shards, on: nodes, policy: policy)
    self.shards.reserveCapacity(table.shards.count)
    for (index, shard) in table.shards.enumerated() {
      let tally = table.tally(index)
      count(tally, replicationFactor: replicationFactor)
      self.shards.append(
        ShardReplicationStatus(
          shard: shard, tally: tally, isUnderReplicated: tally.voters < replicationFactor))
    }
    self.nodes = NodeReplicationStatus.all(in: table)
  }

  private mutating func count(_ tally: ShardTally, replicationFactor: Int) {
    totalShards += 1
    if tally.hasLiveQuorum { shardsWithLiveQuorum += 1 }
    if tally.voters < replicationFactor { underReplicatedShards += 1 }
    if tally.liveVoters < replicationFactor { shardsWithoutAllVotersLive += 1 }
    if tally.downVoters > 0 { shardsWithDownVoters += 1 }
    if tally.misplacedVoters > 0 { shardsWithMisplacedVoters += 1 }
    if tally.learners > 0 { shardsWithLearners += 1 }
    learnerReplicas += tally.learners
  }
}

/// The replication status of one shard.
public struct ShardReplicationStatus: Hashable, Sendable, Codable {
  public let shard: ShardKey
  /// nil when the descriptor names none.
  public let leader: NodeID?
  /// Leaders and followers.
  public let voters: Int
  public let liveVoters: Int
  public let learners: Int
  public let hasLiveQuorum: Bool
  /// Fewer voters than the replication factor, live or not.
  public let isUnderReplicated: Bool

  public var downVoters: Int { voters - liveVoters }

  init(shard: ShardDescriptor, tally: ShardTally, isUnderReplicated: Bool) {
    self.shard = shard.key
    leader = shard.leader?.node
    voters = tally.voters
    liveVoters = tally.liveVoters
    learners = tally.learners
    hasLiveQuorum = tally.hasLiveQuorum
    self.isUnderReplicated = isUnderReplicated
  }
}

/// The replicas of one node.
public struct NodeReplicationStatus: Hashable, Sendable, Codable {
  public let node: NodeID
  public let isRegistered: Bool
  /// True for an unregistered node, too.
  public let isLive: Bool
  public let leaders: Int
  /// Leaders and followers.
  public let voters: Int
  public let learners: Int

  public var liveVoters: Int { isLive ? voters : 0 }
  public var downVoters: Int { isLive ? 0 : voters }

  static func all(in table: ReplicaTable) -> [NodeReplicationStatus] {
    let (nodes, load) = (table.nodes, table.load)
    return nodes.ids.indices.map { node in
      NodeReplicationStatus(
        node: nodes.ids[node], isRegistered: nodes.isRegistered(node), isLive: nodes.isLive[node],
        leaders: load.leaders[node], voters: load.replicas[node] - load.learners[node],
        learners: load.learners[node])
    }
    .sorted { $0.node < $1.node }
  }
}

extension NodeReplicationStatus {
  /// The status of all nodes of a control plane that are registered or have replicas, in the order
  /// of their ids. The cost does not depend on the number of shards.
  package static func all(in snapshot: ClusterSnapshot) -> [NodeReplicationStatus] {
    let registered = snapshot.nodes().map { node in
      Self(node.id, node, snapshot.replicaCounts(on: node.id))
    }
    let others = snapshot.replicaCounts().filter { snapshot.node($0.node) == nil }
    return (registered + others.map { Self($0.node, nil, $0.counts) }).sorted { $0.node < $1.node }
  }

  private init(_ id: NodeID, _ node: NodeDescriptor?, _ counts: ReplicaCounts) {
    self.init(
      node: id, isRegistered: node != nil, isLive: node?.isLive ?? true, leaders: counts.leaders,
      voters: counts.voters, learners: counts.learners)
  }
}
