// aion.v1.InventoryChange and its parts (Docs/schema/aion/v1/copies.proto)
import AionCatalog
package import AionLeadership
import AionModel
package import AionWire

extension MessageFields {
  func decoded<Message: WireMessage>(_ number: UInt32) throws(WireError) -> Message? {
    guard var reader = try messages(number).last else { return nil }
    return try Message(from: &reader)
  }
}

extension WireWriter {
  mutating func message(_ number: UInt32, of value: (some WireMessage)?) {
    if let value { message(number) { value.encode(into: &$0) } }
  }
}

extension ClusterMark: WireMessage {
  package func encode(into writer: inout WireWriter) {
    if let id = cluster?.rawValue {
      writer.alwaysVarint(1, UInt64(id >> 64))
      writer.varint(2, UInt64(truncatingIfNeeded: id))
    }
    if let longestLease { writer.varint(3, longestLease.milliseconds) }
    if let point {
      writer.alwaysVarint(4, point.timeline.rawValue)
      writer.varint(5, point.index.rawValue)
    }
    if let family { writer.alwaysVarint(6, family.rawValue) }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(consuming: &reader)
    let id = ClusterID(UInt128(try fields.number(1)) << 64 | UInt128(try fields.number(2)))
    self.init(cluster: try fields.has(1) ? id : nil, longestLease: try fields.timeToLive(3))
    if try fields.has(4) {
      point = HistoryPoint(
        timeline: TimelineID(try fields.number(4)), index: LogIndex(try fields.number(5)))
    }
    if try fields.has(6) { family = FamilyID(try fields.number(6)) }
  }
}

extension TableLabel: WireMessage {
  package func encode(into writer: inout WireWriter) {
    writer.string(1, database)
    writer.string(2, owner)
    writer.string(3, schema)
    writer.string(4, name)
    writer.varint(5, restored.rawValue)
    writer.bool(6, isKept)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(consuming: &reader)
    self.init()
    database = try fields.text(1)
    owner = try fields.text(2)
    schema = try fields.text(3)
    name = try fields.text(4)
    restored = LogIndex(try fields.number(5))
    isKept = try fields.number(6) != 0
  }
}

extension QuorumFacts: WireMessage {
  package func encode(into writer: inout WireWriter) {
    for disk in disks { writer.message(1) { $0.varint(1, disk.rawValue) } }
    writer.position(2, floor)
    writer.nodes(3, candidates)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(consuming: &reader)
    self.init()
    for voter in try fields.messages(1) { disks.append(DiskID(try MessageFields(voter).number(1))) }
    floor = try fields.position(2)
    candidates = try fields.nodes(3)
  }
}

extension CopyFacts: WireMessage {
  package func encode(into writer: inout WireWriter) {
    writer.message(1, of: label)
    writer.varint(2, tableCreated.rawValue)
    writer.varint(3, UInt32(routing.rawValue))
    writer.varint(4, range.shard.rawValue)
    writer.bytes(5, range.start)
    if let end = range.end { writer.alwaysBytes(6, end) }
    writer.nodes(7, voters)
    writer.nodes(8, nextVoters)
    writer.bool(9, isVoter)
    writer.origin(10, origin)
    writer.message(11, of: quorum)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(consuming: &reader)
    let range = ShardRange(
      shard: ShardID(try fields.number32(4)), start: try fields.bytes(5),
      end: try fields.has(6) ? try fields.bytes(6) : nil)
    self.init(routing: try fields.enumerated(3), range: range)
    label = try fields.decoded(1) ?? label
    tableCreated = LogIndex(try fields.number(2))
    voters = try fields.nodes(7)
    nextVoters = try fields.nodes(8)
    isVoter = try fields.number(9) != 0
    origin = try fields.origin(10)
    quorum = try fields.decoded(11) ?? quorum
  }
}

extension HeldCopy {
  func encode(into writer: inout WireWriter) {
    shard.encode(into: &writer)
    writer.position(4, position)
    writer.bytes(5, start)
    writer.message(6, of: facts)
    writer.varint(7, version.rawValue)
    writer.bool(8, isLost)
    if let duty { writer.varint(9, UInt32(duty.rawValue)) }
  }

  init(_ fields: MessageFields) throws(WireError) {
    self.init(
      shard: try ShardKey(fields), position: try fields.position(4) ?? .zero,
      start: try fields.bytes(5))
    facts = try fields.decoded(6)
    version = LogIndex(try fields.number(7))
    isLost = try fields.number(8) != 0
    if try fields.has(9) { duty = try fields.enumerated(9) as ShardAssignment.Duty }
  }
}

extension HostRequest.InventorySummary: WireMessage {
  package func encode(into writer: inout WireWriter) {
    writer.message(1, of: mark)
    writer.varint(2, highest.rawValue)
    writer.varint(3, UInt64(clamping: unassigned))
    if let stamp { writer.message(4) { stamp.encode(into: &$0) } }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(consuming: &reader)
    self.init()
    mark = try fields.decoded(1)
    highest = LogIndex(try fields.number(2))
    unassigned = try fields.count(3)
    stamp = try fields.message(4).map(DiskStamp.init)
  }
}

/// One frame of the file.
struct InventoryFrame {
  let node: NodeID
  var change: Inventory.Change
}

extension InventoryFrame: WireMessage {
  func encode(into writer: inout WireWriter) {
    writer.string(1, node.name)
    writer.message(2, of: change.mark)
    for (shard, entry) in change.entries {
      writer.message(3) { fields in
        shard.encode(into: &fields)
        guard let entry else { return }
        // Release 0.4.0 refuses a state that it does not know, and a node may go back to it.
        let state = entry.state == .blank ? .filled : entry.state
        fields.varint(4, UInt32(state.rawValue))
        fields.message(5, of: entry.facts)
        fields.varint(6, entry.version.rawValue)
        fields.bool(7, entry.state == .blank)
      }
    }
    if let stamp = change.stamp { writer.message(4) { stamp.encode(into: &$0) } }
  }

  init(from reader: inout WireReader) throws(WireError) {
    let frame = try MessageFields(consuming: &reader)
    node = try frame.node(1)
    change = Inventory.Change(mark: try frame.decoded(2))
    change.stamp = try frame.message(4).map(DiskStamp.init)
    for fields in try frame.messages(3).map({ MessageFields($0) }) {
      var entry = try fields.has(4) ? Inventory.Entry(try fields.enumerated(4)) : nil
      entry?.facts = try fields.decoded(5)
      entry?.version = LogIndex(try fields.number(6))
      if try fields.number(7) != 0 { entry?.state = .blank }
      change.entries.append((try ShardKey(fields), entry))
    }
  }
}
