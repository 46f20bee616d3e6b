public import AionCatalog
public import AionModel

/// Where to send a request for a row.
public struct ShardRoute: Hashable, Sendable, Codable {
  public var shard: ShardKey
  /// The shard's last leader. It may have lost the shard since, and then refuses.
  public var node: NodeID
  /// Empty for a node that is not registered.
  public var address: String
  /// The epoch in which the node leads.
  public var epoch: PlacementEpoch
}

extension ClusterSnapshot {
  /// As `resolveWriteShard`, but whether or not the catalog has the nodes as live: they can go on
  /// without the control plane.
  ///
  /// - Throws: `tableWithoutShards`.
  public func route(of table: TableKey, key: [UInt8]) throws(ClusterError) -> ShardRoute {
    let shard = try shard(of: table, holding: key)
    guard let leader = shard.leader else { preconditionFailure("\(shard.key) has no leader") }
    return ShardRoute(
      shard: shard.key, node: leader.node, address: node(leader.node)?.rpcEndpoint ?? "",
      epoch: leader.leaseEpoch)
  }
}
