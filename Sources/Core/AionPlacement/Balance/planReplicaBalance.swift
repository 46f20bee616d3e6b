public import AionModel

/// Plans moves of followers and learners: first to spread the voters of a shard further apart, then
/// from nodes with many replicas to nodes with few.
///
/// With `observed.space`, nodes above the shed mark give replicas away first, leaders too. If
/// shards have sizes, a node's load is their sum divided by its capacity.
///
/// Otherwise it moves no leaders. It moves no replicas of shards that need a repair or have fewer
/// than three voters.
/// No move brings the voters of a shard closer together. With `.directVoter` a follower
/// moves at once. With `.learnerFirst` a learner is added first; once it is in `caughtUp`, it
/// replaces a follower, which is chosen anew.
///
/// - Parameters:
///   - load: The load of each node by all shards of the cluster; nil if `shards` has all of them.
///   - repair: How replicas are replaced, and the limits on learners.
///   - observed: The positions and ages of the nodes.
/// - Returns: At most `maxMoves` plans, at most one for each shard. The order of the input does not
///   matter.
public func planReplicaBalance(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], caughtUp: Set<ReplicaCatchupKey> = [],
  load: [NodeID: ReplicaCounts]? = nil, policy: ReplicaPlacementPolicy = ReplicaPlacementPolicy(),
  repair: ReplicaRepairOptions = ReplicaRepairOptions(),
  options: ReplicaBalanceOptions = ReplicaBalanceOptions(),
  observed: ClusterObservations = ClusterObservations()
) -> [ReplicaRepairPlan] {
  guard options.maxMoves > 0 else { return [] }
  var pass = ReplicaPass(
    shards, on: nodes, policy: policy, load: load, options: repair, observed: observed)
  pass.goals = .load
  pass.options.maxRepairs = options.maxMoves
  var balancer = ReplicaBalancer(pass, caughtUp: caughtUp, minLoadDelta: options.minLoadDelta)
  return balancer.plans()
}

/// Limits of one pass that moves followers and learners from hot nodes to cold ones.
public struct ReplicaBalanceOptions: Hashable, Sendable {
  /// The maximum number of moves in one pass.
  public var maxMoves: Int
  /// The difference in replicas between two nodes from which on one moves. Moving one for a
  /// difference of 1 would only swap the nodes, so 1 acts as 2.
  public var minLoadDelta: Int

  public init(maxMoves: Int = 16, minLoadDelta: Int = 1) {
    self.maxMoves = maxMoves
    self.minLoadDelta = minLoadDelta
  }
}
