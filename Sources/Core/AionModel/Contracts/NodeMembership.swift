/// The nodes of the database, and which of them are live.
public protocol NodeMembership: Sendable {
  /// Registers a node, or replaces its descriptor. If the node is known, it stays draining or not
  /// as it was.
  ///
  /// - Throws: `invalidName`.
  @discardableResult
  func upsertNode(_ node: NodeDescriptor) async throws(ClusterError) -> PlacementEpoch
  /// - Throws: `unknownNode`.
  @discardableResult
  func markNode(_ id: NodeID, live: Bool) async throws(ClusterError) -> PlacementEpoch
  /// Marks the node as draining or not. Maintenance moves all replicas away from a draining node.
  ///
  /// - Throws: `unknownNode`.
  @discardableResult
  func markNode(_ id: NodeID, draining: Bool) async throws(ClusterError) -> PlacementEpoch
  /// - Throws: `unknownNode`, `nodeHostsReplicas`.
  @discardableResult
  func removeNode(_ id: NodeID) async throws(ClusterError) -> PlacementEpoch
  /// The node with this id; nil if it is not registered.
  func node(_ id: NodeID) async throws(ClusterError) -> NodeDescriptor?
  /// All registered nodes, in the order of their ids.
  func nodes() async throws(ClusterError) -> [NodeDescriptor]
  /// The nodes that are registered and live, in the order of their ids.
  func liveNodes() async throws(ClusterError) -> [NodeDescriptor]
}
