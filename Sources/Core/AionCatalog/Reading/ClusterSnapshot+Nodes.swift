public import AionModel

extension ClusterSnapshot {
  /// The node with this id; nil if it is not registered.
  public func node(_ id: NodeID) -> NodeDescriptor? { nodeRecords[id]?.record }

  /// All registered nodes, in the order of their ids.
  public func nodes() -> [NodeDescriptor] { nodeRecords.elements.map(\.value.record) }

  /// The nodes that are registered and live, in the order of their ids.
  public func liveNodes() -> [NodeDescriptor] { nodes().filter(\.isLive) }

  /// Whether the node is live. A node that is not registered counts as live.
  public func isLive(_ node: NodeID) -> Bool { nodeRecords.read(node) { $0.record.isLive } ?? true }

  /// The number of placements on the node, learners included.
  public func placementCount(on node: NodeID) -> Int { replicaCounts(on: node).total }

  /// The replicas on the node, by role, over all databases.
  public func replicaCounts(on node: NodeID) -> ReplicaCounts {
    nodeCounts[node] ?? ReplicaCounts()
  }

  /// The replicas on each node, by role, over all databases, in the order of the node ids. Nodes
  /// without a replica are left out; nodes that are not registered are included.
  public func replicaCounts() -> [(node: NodeID, counts: ReplicaCounts)] {
    nodeCounts.elements.map { ($0.key, $0.value) }
  }

  /// Versions, nodes and the number of shards.
  public func summary() -> ControlPlaneSnapshot {
    ControlPlaneSnapshot(
      catalogVersion: catalogVersion, placementEpoch: placementEpoch, totalShards: shardCount,
      nodes: nodes().map {
        ControlPlaneNodeSnapshot(
          id: $0.id, rpcEndpoint: $0.rpcEndpoint, isLive: $0.isLive, isDraining: $0.isDraining)
      })
  }
}
