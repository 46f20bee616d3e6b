public import AionModel

/// Plans promotions of learners to voters, in shards where a voter is missing, down or on a
/// draining node. A learner must be in `caughtUp`, on a live registered node with the required
/// attributes.
///
/// A missing voter comes first. Otherwise the learner replaces the voter that is down or draining.
/// If the remaining voters would be no quorum without that voter, or none of them can take over its
/// leadership yet, it stays until a later pass.
///
/// - Parameters:
///   - load: The load of each node by all shards of the cluster; nil if `shards` has all of them.
///   - observed: The positions and ages of the nodes.
/// - Returns: At most `maxRepairs` plans, at most one for each shard, in the order of the shards'
///   keys.
public func planLearnerPromotions(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], caughtUp: Set<ReplicaCatchupKey>,
  load: [NodeID: ReplicaCounts]? = nil, policy: ReplicaPlacementPolicy = ReplicaPlacementPolicy(),
  options: ReplicaRepairOptions = ReplicaRepairOptions(),
  observed: ClusterObservations = ClusterObservations()
) -> [ReplicaRepairPlan] {
  guard !caughtUp.isEmpty else { return [] }
  let pass = ReplicaPass(
    shards, on: nodes, policy: policy, load: load, options: options, observed: observed)
  var planner = PromotionPlanner(pass, caughtUp: caughtUp)
  return planner.plans()
}

/// Identifies a learner of a shard that is caught up.
public struct ReplicaCatchupKey: Hashable, Comparable, Sendable, Codable, CustomStringConvertible {
  public var shard: ShardKey
  public var node: NodeID

  public init(shard: ShardKey, node: NodeID) {
    self.shard = shard
    self.node = node
  }

  public static func < (left: Self, right: Self) -> Bool {
    left.shard != right.shard ? left.shard < right.shard : left.node < right.node
  }

  public var description: String { "\(shard) on \(node)" }
}

/// The learners among `shards` on these nodes. For an engine that knows the progress of nodes, but
/// not of single replicas.
///
/// - Parameter caughtUp: The nodes that are caught up. Unregistered nodes and nodes that are down
///   are ignored.
public func caughtUpLearnerKeys(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], forLiveNodes caughtUp: Set<NodeID>
) -> Set<ReplicaCatchupKey> {
  let live = Set(nodes.filter { $0.isLive && caughtUp.contains($0.id) }.map(\.id))
  var keys: Set<ReplicaCatchupKey> = []
  guard !live.isEmpty else { return keys }
  for shard in shards {
    for placement in shard.placements
    where placement.role == .learner && live.contains(placement.node) {
      keys.insert(ReplicaCatchupKey(shard: shard.key, node: placement.node))
    }
  }
  return keys
}
