public import AionModel

/// The number of replicas and leaders on each node of a `NodeTable`, by the node's number.
struct NodeLoad {
  var leaders: [Int]
  /// Voters and learners.
  var replicas: [Int]
  var learners: [Int]

  init(nodeCount: Int) {
    leaders = Array(repeating: 0, count: nodeCount)
    replicas = leaders
    learners = leaders
  }

  /// Nodes without counts have none.
  init(_ counts: [NodeID: ReplicaCounts], on nodes: NodeTable) {
    self.init(nodeCount: nodes.count)
    raise(to: counts, on: nodes)
  }

  /// Raises the counts of nodes to these, where they are higher.
  mutating func raise(to counts: [NodeID: ReplicaCounts], on nodes: NodeTable) {
    for (node, id) in nodes.ids.enumerated() {
      guard let known = counts[id] else { continue }
      leaders[node] = max(leaders[node], known.leaders)
      replicas[node] = max(replicas[node], known.total)
      learners[node] = max(learners[node], known.learners)
    }
  }

  /// Replaces the counts of these nodes.
  func write(to counts: inout [NodeID: ReplicaCounts], on nodes: NodeTable) {
    for (node, id) in nodes.ids.enumerated() {
      counts[id] = ReplicaCounts(
        leaders: leaders[node], followers: replicas[node] - leaders[node] - learners[node],
        learners: learners[node])
    }
  }

  mutating func count(_ role: ReplicaRole, on node: Int, by change: Int) {
    replicas[node] += change
    switch role {
    case .leader: leaders[node] += change
    case .learner: learners[node] += change
    case .follower: break
    }
  }
}

/// Counts the replicas of these shards by node. Planners need this load of the shards that they do
/// not plan for.
public func replicaCounts(of shards: some Sequence<ShardDescriptor>) -> [NodeID: ReplicaCounts] {
  var counts: [NodeID: ReplicaCounts] = [:]
  for shard in shards {
    for placement in shard.placements {
      counts[placement.node, default: ReplicaCounts()].count(placement.role, by: 1)
    }
  }
  return counts
}
