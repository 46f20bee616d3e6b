/// The right of a shard's leader to act, fenced by the epoch at which it became leader.
public struct EpochLease: Hashable, Sendable, Codable {
  public var shard: ShardKey
  /// The node of the shard's leader.
  public var leader: NodeID
  /// A fencing token: requests with a lower epoch come from a replaced leader.
  public var epoch: PlacementEpoch
  /// The shortest time until the leader's node can be marked down for silence, counted from the
  /// request. An operator or the maintenance may replace the leader earlier. nil if the node has no
  /// agent. Also nil where the leader of the control plane was not asked: from a cache, and on a
  /// control plane in this process.
  public var expiresAfter: Duration?

  public init(
    shard: ShardKey, leader: NodeID, epoch: PlacementEpoch, expiresAfter: Duration? = nil
  ) {
    self.shard = shard
    self.leader = leader
    self.epoch = epoch
    self.expiresAfter = expiresAfter
  }
}
