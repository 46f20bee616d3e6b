import AionModel

/// The shards of a pass in the order of their keys. Nodes are numbers of the `NodeTable`.
struct ReplicaTable {
  let shards: [ShardDescriptor]
  private(set) var nodes: NodeTable
  /// The load by all shards of the cluster if that is known, else by these shards.
  private(set) var load: NodeLoad
  private var ends: [Int32] = []
  private var replicas: [Replica] = []

  init(
    _ shards: [ShardDescriptor], on nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy,
    load totals: [NodeID: ReplicaCounts]? = nil,
    observed: ClusterObservations = ClusterObservations()
  ) {
    self.shards = shards.areInKeyOrder ? shards : shards.sorted { $0.key < $1.key }
    var table = NodeTable(nodes, policy: policy, observed: observed)
    ends.reserveCapacity(shards.count)
    replicas.reserveCapacity(shards.count * 3)
    for shard in self.shards {
      let sick = observed.sickReplicas.isEmpty ? nil : observed.sickReplicas[shard.key]
      for placement in shard.placements {
        let node = table.numberAddingUnregistered(placement.node)
        replicas.append(
          Replica(node: node, role: placement.role, isSick: sick?.contains(placement.node) == true))
      }
      ends.append(Int32(replicas.count))
    }
    self.nodes = table
    load = NodeLoad(nodeCount: table.count)
    for replica in replicas { load.count(replica.role, on: replica.node, by: 1) }
    if let totals { load.raise(to: totals, on: table) }
  }

  /// The replicas of a shard in the order of its placements.
  @inline(__always)
  subscript(shard: Int) -> ArraySlice<Replica> {
    replicas[(shard == 0 ? 0 : Int(ends[shard - 1]))..<Int(ends[shard])]
  }

  func positions(of shard: Int) -> ShardPositions {
    ShardPositions(shards[shard].key, self[shard], on: nodes)
  }

  func tally(_ shard: Int) -> ShardTally {
    let ownReplicas = self[shard]
    var tally = ShardTally()
    tally.isWellFormed = ownReplicas.count <= PlacementLimits.placementsPerShard
    var previous = -1
    for replica in ownReplicas {
      tally.count(
        replica, isLive: nodes.isLive[replica.node], isMisplaced: nodes.isMisplaced(replica.node))
      if replica.node == previous { tally.isWellFormed = false }
      previous = replica.node
    }
    if tally.leaders != 1 { tally.isWellFormed = false }
    return tally
  }
}

extension [ShardDescriptor] {
  fileprivate var areInKeyOrder: Bool {
    zip(self, dropFirst()).allSatisfy { $0.key <= $1.key }
  }
}

/// One replica in a `ReplicaTable`: the number of its node and its role, in four bytes.
struct Replica: Hashable {
  private let packed: UInt32

  init(node: Int, role: ReplicaRole, isSick: Bool = false) {
    packed = UInt32(truncatingIfNeeded: node) << 3 | (isSick ? 4 : 0) | UInt32(role.rawValue)
  }

  var node: Int { Int(packed >> 3) }

  /// As `ClusterObservations.sickReplicas`.
  var isSick: Bool { packed & 4 != 0 }

  var isLeader: Bool { packed & 3 == UInt32(ReplicaRole.leader.rawValue) }

  var isVoting: Bool { packed & 3 != UInt32(ReplicaRole.learner.rawValue) }

  var role: ReplicaRole { isLeader ? .leader : isVoting ? .follower : .learner }
}

/// Counts of the replicas of one shard.
struct ShardTally {
  var voters = 0
  var liveVoters = 0
  /// Voters on registered nodes that lack a required attribute.
  var misplacedVoters = 0
  var learners = 0
  var leaders = 0
  /// The number of the leader's node.
  var leader = -1
  var isLeaderLive = false
  /// Whether the shard has one leader, at most one replica on each node, and no more than the
  /// limit. Planners do not change other shards.
  var isWellFormed = true

  var downVoters: Int { voters - liveVoters }

  var hasLiveQuorum: Bool { liveVoters >= quorum(of: voters) && voters > 0 }

  mutating func count(_ replica: Replica, isLive: Bool, isMisplaced: Bool) {
    guard replica.isVoting else {
      learners += 1
      return
    }
    voters += 1
    if isLive { liveVoters += 1 }
    if isMisplaced { misplacedVoters += 1 }
    guard replica.isLeader else { return }
    leaders += 1
    leader = replica.node
    isLeaderLive = isLive
  }
}

/// The number of voters that are a majority.
func quorum(of voters: Int) -> Int { voters / 2 + 1 }
