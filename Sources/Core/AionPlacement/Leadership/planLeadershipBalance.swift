public import AionModel

/// Plans leadership transfers: first for shards whose leader is down, then from draining nodes and
/// to preferred ones, then from nodes with many leaders to nodes with few.
///
/// A shard without a live quorum keeps its leader. Only a live voter becomes leader. A transfer for
/// load never violates a lease preference.
///
/// If followers report positions, a failover takes the voter that is furthest, and a leader that
/// has fallen back is failed over. Other transfers go only to a voter that is as far as every other
/// one, on a node that has settled.
///
/// - Parameters:
///   - load: The load of each node by all shards of the cluster; nil if `shards` has all of them.
///   - observed: The positions and ages of the nodes.
/// - Returns: All failovers, then at most `maxTransfers` other transfers; at most one plan for each
///   shard. The order of the input does not matter.
public func planLeadershipBalance(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor],
  load: [NodeID: ReplicaCounts]? = nil, policy: ReplicaPlacementPolicy = ReplicaPlacementPolicy(),
  options: LeadershipBalanceOptions = LeadershipBalanceOptions(),
  observed: ClusterObservations = ClusterObservations()
) -> [LeadershipTransferPlan] {
  var balancer = LeadershipBalancer(
    ReplicaTable(shards, on: nodes, policy: policy, load: load, observed: observed),
    options: options)
  return balancer.balance()
}

/// Limits of one pass of leadership balancing. They do not apply to failovers.
public struct LeadershipBalanceOptions: Hashable, Sendable {
  /// The maximum number of transfers in one pass; 0 turns balancing off.
  public var maxTransfers: Int
  /// The difference in leaders between two nodes from which on one is transferred. A transfer for a
  /// difference of 1 would only swap the nodes, so 1 acts as 2.
  public var minLoadDelta: Int

  public init(maxTransfers: Int = 16, minLoadDelta: Int = 1) {
    self.maxTransfers = maxTransfers
    self.minLoadDelta = minLoadDelta
  }
}
