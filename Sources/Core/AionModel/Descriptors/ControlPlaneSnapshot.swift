/// A node, as dashboards show it.
public struct ControlPlaneNodeSnapshot: Hashable, Sendable, Codable {
  public var id: NodeID
  public var rpcEndpoint: String
  public var isLive: Bool
  public var isDraining: Bool

  public init(id: NodeID, rpcEndpoint: String, isLive: Bool, isDraining: Bool = false) {
    self.id = id
    self.rpcEndpoint = rpcEndpoint
    self.isLive = isLive
    self.isDraining = isDraining
  }
}

/// Counts and versions of a control plane, all from one state.
public struct ControlPlaneSnapshot: Hashable, Sendable, Codable {
  public var catalogVersion: CatalogVersion
  public var placementEpoch: PlacementEpoch
  /// The number of registered nodes, live or not.
  public var totalNodes: Int
  /// The number of nodes that are not down.
  public var liveNodes: Int
  /// The number of shards of all databases.
  public var totalShards: Int
  /// In the order of their ids.
  public var nodes: [ControlPlaneNodeSnapshot]

  public init(
    catalogVersion: CatalogVersion, placementEpoch: PlacementEpoch, totalShards: Int,
    nodes: [ControlPlaneNodeSnapshot]
  ) {
    self.catalogVersion = catalogVersion
    self.placementEpoch = placementEpoch
    self.totalNodes = nodes.count
    self.liveNodes = nodes.count { $0.isLive }
    self.totalShards = totalShards
    self.nodes = nodes
  }
}
