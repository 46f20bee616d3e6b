import AionCatalog
import AionModel

extension Heartbeat {
  /// Only a new process brings its attributes, so that what an operator sets later survives an
  /// outage of the node. A process that is newer than a backup is new to the restored catalog.
  func registering(renewing: PlacementEpoch?, in state: ClusterSnapshot) -> [Command] {
    let registration = Command.registerNode(
      node, rpcEndpoint: rpcEndpoint, agent: agent, timeToLive: timeToLive, renewing: renewing)
    let stored = state.attributes(of: node)
    let known = state.node(node)?.registration?.agent ?? state.host(of: node)?.agent
    guard known != agent, !attributes.allSatisfy(stored.contains),
      // A refusal would keep the node from its shards.
      Set((stored + attributes).map(\.key)).count <= Limits.attributes,
      (try? attributes.check()) != nil
    else { return [registration] }
    return [registration, .setNodeAttributes(node, to: attributes, removing: [])]
  }
}
