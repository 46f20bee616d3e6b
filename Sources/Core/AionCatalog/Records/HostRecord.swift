// aion.v1.Host (Docs/schema/aion/v1/leadership.proto)

public import AionModel
package import AionText
package import AionWire

/// The host that a node runs, or has run last.
package struct HostRecord: StateRecord {
  package var key: NodeID
  /// The process. The node's registration has the same number for as long as that runs it.
  package var agent: AgentID
  package var leadership: LeadershipKind
  package var disk: DiskID
  /// When the node came with this disk. The data of its earlier placements is not on it.
  package var diskSince: PlacementEpoch
  /// The disk before this one; zero for none.
  package var formerDisk: DiskID
  /// The longest time to live of a process that may still hold a lease.
  package var longestLease: TimeToLive
  package var stop: Stop?

  /// A reservation to stop the node. It ends with the node's next process.
  package struct Stop: Hashable, Sendable {
    package var since: LogIndex
    package var limit: TimeToLive
  }
}

extension HostRecord {
  package static let kind = RecordKind(
    name: "host", plural: "hosts", field: 17, level: 2, moves: .placementEpoch, shown: .compared)
  package static var tree: TreePath<NodeID, Digested<Self>> { \.hostRecords }
  package static var parent: RecordParent<Self> { .cluster }

  package func encode(into writer: inout WireWriter) {
    writer.string(1, key.name)
    writer.varint(2, agent.rawValue)
    writer.varint(3, UInt32(leadership.rawValue))
    writer.varint(4, disk.rawValue)
    writer.varint(5, diskSince.rawValue)
    writer.varint(6, formerDisk.rawValue)
    writer.varint(7, longestLease.milliseconds)
    guard let stop else { return }
    writer.varint(8, stop.since.rawValue)
    writer.varint(9, stop.limit.milliseconds)
  }

  package init(from reader: inout WireReader, names: inout NodeNames) throws(WireError) {
    let message = try MessageFields(consuming: &reader)
    self.init(
      key: try message.node(1, names: &names), agent: AgentID(try message.number(2)),
      leadership: try message.enumerated(3), disk: DiskID(try message.number(4)),
      diskSince: PlacementEpoch(try message.number(5)), formerDisk: DiskID(try message.number(6)),
      longestLease: try message.required(7, TimeToLive.init))
    guard try message.has(9) else { return }
    stop = Stop(
      since: LogIndex(try message.number(8)), limit: try message.required(9, TimeToLive.init))
  }

  package var title: String { "host of node \(key.name.shown)" }

  package var words: String {
    "\(title): \(leadership) leadership, disk \(disk) since \(diskSince)"
      + (stop.map { ", may stop for \($0.limit) since \($0.since)" } ?? "")
  }

  package var properties: JSONFields {
    [
      "node": .text(key.name), "agent": .identity(agent), "leadership": .described(leadership),
      "disk": .identity(disk), "diskSince": .identity(diskSince),
      "longestLease": .described(longestLease), "stopSince": .identity(stop?.since),
      "stopLimit": .described(stop?.limit),
    ]
  }
}

extension ClusterSnapshot {
  package func host(of node: NodeID) -> HostRecord? { hostRecords[node]?.record }

  /// The registration of a node that is live and runs a host.
  package func hostProcess(of node: NodeID) -> Registration? {
    guard let found = self.node(node), found.isLive, let registration = found.registration,
      host(of: node)?.agent == registration.agent
    else { return nil }
    return Registration(at: registration.epoch)
  }

  /// The nodes for which a stop is reserved, ascending.
  public func stoppingNodes() -> [NodeID] {
    hostRecords.elements.filter { $0.value.record.stop != nil }.map(\.key)
  }
}
