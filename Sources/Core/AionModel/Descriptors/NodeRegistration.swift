/// A registration of a node by its agent, which promises a heartbeat within each time to live.
public struct NodeRegistration: Hashable, Sendable, Codable {
  /// The placement epoch of the registration. If two processes register as one node, the later one
  /// counts.
  public var epoch: PlacementEpoch
  /// The agent that registered the node.
  public var agent: AgentID
  /// The time without a heartbeat after which the node is marked down.
  public var timeToLive: TimeToLive

  public init(epoch: PlacementEpoch, agent: AgentID, timeToLive: TimeToLive) {
    self.epoch = epoch
    self.agent = agent
    self.timeToLive = timeToLive
  }
}

/// Identifies one run of an agent: a random number that it draws when it starts.
public struct AgentID: Identity {
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }
}
