public import AionModel

/// The progress of draining a node.
public struct DrainProgress: Hashable, Sendable, Codable {
  /// The outcome of the pass that has just run.
  public let maintenance: ReplicationMaintenanceOutcome
  /// Replicas that are still on the node. If the control plane counts them, those of all databases,
  /// else of the one that was maintained.
  public let replicasLeft: Int

  /// Whether the node has no replicas left and can be removed.
  public var isEmpty: Bool { replicasLeft == 0 }
}

extension ReplicationMaintainer {
  /// Marks a node as draining, and runs a maintenance pass. The node receives no more replicas.
  ///
  /// The mark is in the catalog, so passes of all maintainers go on with the drain, even after a
  /// restart. For each replica, a learner is added on another node, and replaces the replica once
  /// it has caught up. So no shard ever has fewer voters than before. Call this again, or run
  /// passes over every database, until the node is empty.
  ///
  /// - Throws: `unknownNode`; else as `maintainReplication`, after the node was marked.
  @discardableResult
  public func drain(
    _ node: NodeID, in database: DatabaseID, caughtUpNodes: Set<NodeID> = []
  ) async throws(ClusterError) -> DrainProgress {
    try await plane.markNode(node, draining: true)
    let maintenance = try await maintain(database, caughtUpNodes: caughtUpNodes)
    let now = try await Topology(of: database, on: plane)
    return DrainProgress(maintenance: maintenance, replicasLeft: now.replicas(on: node))
  }

  /// Puts a drained node back into service. Replicas that have moved away do not return.
  ///
  /// - Throws: `unknownNode`.
  @discardableResult
  public func stopDraining(_ node: NodeID) async throws(ClusterError) -> PlacementEpoch {
    try await plane.markNode(node, draining: false)
  }
}
