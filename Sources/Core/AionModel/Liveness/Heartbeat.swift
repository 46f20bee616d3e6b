/// A message that a node's agent regularly sends to the leader of the control plane.
@_documentation(visibility: internal)
public struct Heartbeat: Hashable, Sendable {
  public var node: NodeID
  /// The address at which other nodes reach the node.
  public var rpcEndpoint: String
  /// The agent's own number, which tells it apart from other processes with the node's name.
  public var agent: AgentID
  /// The time within which the agent promises the next heartbeat.
  public var timeToLive: TimeToLive
  /// The registration from the last answer. nil before the first answer; such a heartbeat registers
  /// the node.
  public var registration: PlacementEpoch?
  /// How far the node's replicas have applied their leaders' logs.
  public var progress: NodeProgress
  /// Whether this is the agent's last heartbeat: the node is then marked down at once.
  public var isGoodbye: Bool
  package var turn = ReportTurn()
  /// The entry that first registers this process also stores them.
  package var attributes: [NodeAttributeConstraint] = []

  public init(
    node: NodeID, rpcEndpoint: String, agent: AgentID, timeToLive: TimeToLive,
    registration: PlacementEpoch? = nil, progress: NodeProgress = NodeProgress(),
    isGoodbye: Bool = false
  ) {
    self.node = node
    self.rpcEndpoint = rpcEndpoint
    self.agent = agent
    self.timeToLive = timeToLive
    self.registration = registration
    self.progress = progress
    self.isGoodbye = isGoodbye
  }
}

/// The leader's answer to a heartbeat.
@_documentation(visibility: internal)
public struct HeartbeatAnswer: Hashable, Sendable {
  /// Whether the node is live, and for how long.
  public var standing: NodeStanding
  /// The registration that the agent sends with its next heartbeat; nil if this agent has not
  /// registered the node.
  public var registration: PlacementEpoch?
  /// Whether the node is being taken out of service.
  public var isDraining: Bool
  /// The leader's catalog version. A node with an older one should catch up.
  public var catalogVersion: CatalogVersion
  /// The leader's placement epoch.
  public var placementEpoch: PlacementEpoch

  public init(
    _ standing: NodeStanding, registration: PlacementEpoch? = nil, isDraining: Bool = false,
    catalogVersion: CatalogVersion, placementEpoch: PlacementEpoch
  ) {
    self.standing = standing
    self.registration = registration
    self.isDraining = isDraining
    self.catalogVersion = catalogVersion
    self.placementEpoch = placementEpoch
  }
}

/// The state of a node, as its agent sees it.
public enum NodeStanding: Hashable, Sendable, Codable, CustomStringConvertible {
  /// The node is live. It is not marked down for silence before this time has passed since the
  /// heartbeat was sent.
  case live(for: Duration)
  /// The agent has signed off, and the node is down.
  case departed
  /// The node was marked down. Only marking it live changes that, not a heartbeat.
  case heldDown
  /// Another process has registered as this node since, with this address.
  case superseded(rpcEndpoint: String)
  /// The node was removed from the catalog.
  case removed

  /// Whether the agent has ended for good: this process can be the node again only with a new
  /// agent.
  public var isFinal: Bool {
    switch self {
    case .live, .heldDown: false
    case .departed, .superseded, .removed: true
    }
  }

  public var description: String {
    switch self {
    case .live(let time): "live for \(time)"
    case .departed: "it said goodbye"
    case .heldDown: "marked down; mark the node live to let it serve"
    case .superseded(let endpoint):
      "another process registered as this node, at \(endpoint); give one of them another name"
    case .removed:
      "removed from the catalog; start the process anew to register again. "
        + "A node that is kept out needs aionctl nodes add first"
    }
  }
}
