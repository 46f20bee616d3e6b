package import AionModel
import AionText
import AionWire

/// A host, as it introduces itself. Only the leader of the control plane proposes it.
public struct HostIdentity: Hashable, Sendable {
  package var node: NodeID
  package var agent: AgentID
  package var disk: DiskID
  package var leadership: LeadershipKind

  package init(node: NodeID, agent: AgentID, disk: DiskID, leadership: LeadershipKind) {
    self.node = node
    self.agent = agent
    self.disk = disk
    self.leadership = leadership
  }
}

struct RegisterHost: CatalogCommand {
  static let kind = "registerHost"
  static let field: UInt32 = 47
  let host: HostIdentity

  var levels: CommandLevels { .since(2) }
  var subjects: CommandSubjects { .init(registeredNode: host.node) }

  var fields: JSONFields {
    [
      "node": .text(host.node.name), "agent": .identity(host.agent), "disk": .identity(host.disk),
      "leadership": .described(host.leadership),
    ]
  }

  func write(to words: inout Words) {
    words.add("register the host of node ", host.node)
    words.add(", agent \(host.agent), disk \(host.disk), \(host.leadership) leadership")
  }

  func encode(into writer: inout WireWriter) {
    writer.string(1, host.node.name)
    writer.varint(2, host.agent.rawValue)
    writer.varint(3, host.disk.rawValue)
    writer.varint(4, UInt32(host.leadership.rawValue))
  }

  static func read(_ message: MessageFields, names: inout NodeNames) throws(WireError) -> Command {
    .registerHost(
      HostIdentity(
        node: try message.node(1, names: &names), agent: AgentID(try message.number(2)),
        disk: DiskID(try message.number(3)), leadership: try message.enumerated(4)))
  }

  func apply(to state: inout ClusterState) throws(ClusterError) -> CommandOutcome {
    // Another process may have registered the node since.
    guard let registration = try state.requireNode(host.node).registration,
      registration.agent == host.agent
    else { return .done }
    let old = state.snapshot.host(of: host.node)
    let index = PlacementEpoch(state.index)
    var new =
      old
      ?? HostRecord(
        key: host.node, agent: host.agent, leadership: host.leadership, disk: host.disk,
        diskSince: index, formerDisk: 0, longestLease: registration.timeToLive)
    if new.disk != host.disk {
      new.formerDisk = new.disk
      new.disk = host.disk
      new.diskSince = index
    }
    if new.agent != host.agent { new.stop = nil }
    new.agent = host.agent
    new.leadership = host.leadership
    // A shard names its last leader until the lease of that one is over.
    let mayHoldLease = state.snapshot.replicaCounts(on: host.node).leaders > 0
    if !mayHoldLease || new.longestLease < registration.timeToLive {
      new.longestLease = registration.timeToLive
    }
    if new != old { state.put(new) }
    return .done
  }
}
