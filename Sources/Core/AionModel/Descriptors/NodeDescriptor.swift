/// A registered node of the database.
public struct NodeDescriptor: Hashable, Sendable, Codable {
  public var id: NodeID
  /// The address at which other nodes reach it, `host:port`. Never empty.
  public var rpcEndpoint: String
  /// Whether the node is up, as far as the control plane knows.
  public var isLive: Bool
  /// Whether the node is being taken out of service: it receives no new replicas, and its replicas
  /// move away.
  public var isDraining: Bool
  /// The registration by the node's agent. Without one, the node's silence is not noticed: it is
  /// live or down as it was last marked. Only `Command.registerNode` sets this.
  public var registration: NodeRegistration?

  public init(
    id: NodeID, rpcEndpoint: String, isLive: Bool = true, isDraining: Bool = false,
    registration: NodeRegistration? = nil
  ) {
    self.id = id
    self.rpcEndpoint = rpcEndpoint
    self.isLive = isLive
    self.isDraining = isDraining
    self.registration = registration
  }

  /// Whether the node was marked down, and not for its silence. Its agent cannot bring it back.
  public var isHeldDown: Bool { !isLive && registration == nil }
}
