// aion.v1.HostRequest and HostPage (Docs/schema/aion/v1/leadership.proto)

import AionCatalog
package import AionLeadership
import AionModel
package import AionWire

extension HostRequest: WireMessage {
  package static var number: UInt32 { 14 }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { fields in
      fields.message(1) { heartbeat.encode(into: &$0) }
      fields.varint(2, disk.rawValue)
      fields.varint(3, UInt32(leadership.rawValue))
      fields.varint(4, sequence)
      fields.varint(5, known.rawValue)
      fields.varint(6, round)
      fields.bool(7, waits)
      fields.bool(8, isLeaving)
      fields.bool(9, bringsReplicas)
      for report in reports { fields.message(10) { report.encode(into: &$0) } }
      if let stored {
        fields.message(11) { list in
          for copy in stored { list.message(1) { copy.encode(into: &$0) } }
        }
      }
      fields.message(12, of: inventory)
      if let splits { fields.alwaysVarint(13, splits ? 1 : 0) }
      if let space { fields.message(14) { space.encode(into: &$0) } }
      for (shard, size) in sizes.sorted(by: { $0.key < $1.key }) {
        fields.message(15) { each in
          shard.encode(into: &each)
          each.varint(4, UInt64(clamping: size.bytes))
        }
      }
      fields.bool(16, hasSentAllSizes)
      fields.bool(17, !keepsLocalCopies)
      for (shard, activity) in activities.sorted(by: { $0.key < $1.key }) {
        fields.message(18) { each in
          shard.encode(into: &each)
          each.string(4, activity.name)
          each.varint(5, activity.done)
          if let total = activity.total { each.alwaysVarint(6, total) }
          each.bool(7, activity.countsBytes)
        }
      }
    }
  }

  /// - Throws: `missingField` for any other request.
  package init(from reader: inout WireReader) throws(WireError) {
    let fields = try MessageFields(reader).required(Self.number)
    guard var heartbeat = try fields.messages(1).last else { throw reader.missing(1) }
    self.init(
      try Heartbeat(from: &heartbeat), disk: DiskID(try fields.number(2)),
      leadership: try fields.enumerated(3))
    guard leadership != .recorded, disk != 0 else { throw reader.missing(3) }
    sequence = try fields.number(4)
    known = LogIndex(try fields.number(5))
    round = try fields.number(6)
    waits = try fields.number(7) != 0
    isLeaving = try fields.number(8) != 0
    bringsReplicas = try fields.number(9) != 0
    for each in try fields.messages(10) { reports.append(try ReplicaReport(MessageFields(each))) }
    stored = try fields.message(11)?.messages(1).map { each throws(WireError) in
      try HeldCopy(MessageFields(each))
    }
    inventory = try fields.decoded(12)
    splits = try fields.has(13) ? try fields.number(13) != 0 : nil
    if let disk = try fields.message(14) { space = try DiskSpace(disk) }
    for each in try fields.messages(15).map({ MessageFields($0) }) {
      sizes[try ShardKey(each)] = try each.byteCount(4)
    }
    hasSentAllSizes = try fields.number(16) != 0
    keepsLocalCopies = try fields.number(17) == 0
    for each in try fields.messages(18).map({ MessageFields($0) }) {
      activities[try ShardKey(each)] = ShardActivity(
        try each.text(4), done: try each.number(5), of: try each.has(6) ? try each.number(6) : nil,
        countsBytes: try each.number(7) != 0)
    }
  }
}

extension ReplicaReport {
  fileprivate func encode(into writer: inout WireWriter) {
    shard.encode(into: &writer)
    writer.varint(4, revision.rawValue)
    writer.varint(5, placing.rawValue)
    writer.position(6, position)
    writer.bool(7, isConfirmed)
    if let problem { writer.alwaysString(8, problem) }
    if let election {
      writer.varint(9, election.term)
      writer.nodes(10, election.voters)
    }
    if let loss { writer.varint(11, UInt32(loss.rawValue)) }
    if let splitRefusal { writer.alwaysString(12, splitRefusal) }
    if let stall { writer.varint(13, UInt32(stall.rawValue)) }
    writer.nodes(14, behind)
    writer.bool(15, isOpening)
    writer.varint(16, UInt32(clamping: troubledFor.components.seconds))
  }

  fileprivate init(_ fields: MessageFields) throws(WireError) {
    self.init(
      shard: try ShardKey(fields), revision: LogIndex(try fields.number(4)),
      placing: Placing(try fields.number(5)))
    position = try fields.position(6)
    isConfirmed = try fields.number(7) != 0
    problem = try fields.texts(8).last?.cut(to: ByteCount(512))
    loss = try fields.has(11) ? try fields.enumerated(11) as CopyLoss : nil
    splitRefusal = try fields.texts(12).last?.cut(to: ByteCount(512))
    stall = try fields.has(13) ? try fields.enumerated(13) as Stall : nil
    behind = try fields.nodes(14)
    isOpening = try fields.number(15) != 0
    troubledFor = .seconds(try fields.number32(16))
    guard try fields.has(9) else { return }
    election = ShardElection(term: try fields.number(9), voters: try fields.nodes(10))
  }
}

extension HostAnswer {
  /// The items before the answer, which has the heartbeat's. The first one begins them anew.
  package var pages: [[UInt8]] {
    var pages = [[UInt8]]()
    var writer = WireWriter()
    writer.alwaysVarint(1, version.rawValue)
    if let since { writer.alwaysVarint(2, since.rawValue) }
    writer.varint(3, round)
    writer.nodes(4, probed)
    writer.bool(5, awaitsConfirmation)
    writer.message(8, of: mark)
    writer.bool(10, wantsSizes)
    writer.varint(11, featureLevel.rawValue)
    writer.bool(12, stops != nil)
    for assignment in assignments {
      writer.message(6) { assignment.encode(into: &$0) }
      if writer.count > 1 << 18 { pages.append(writer.take()) }
    }
    for key in removed {
      writer.message(7) { key.encode(into: &$0) }
      if writer.count > 1 << 18 { pages.append(writer.take()) }
    }
    for (key, version) in deletions.sorted(by: { $0.key < $1.key }) {
      writer.message(9) { fields in
        key.encode(into: &fields)
        fields.varint(4, version.rawValue)
      }
      if writer.count > 1 << 18 { pages.append(writer.take()) }
    }
    for key in stops ?? [] {
      writer.message(13) { key.encode(into: &$0) }
      if writer.count > 1 << 18 { pages.append(writer.take()) }
    }
    return writer.count > 0 ? pages + [writer.take()] : pages
  }

  package mutating func read(page: [UInt8]) throws(WireError) {
    try WireReader.reading(page) { reader throws(WireError) in
      let fields = try MessageFields(consuming: &reader)
      if try fields.has(1) {
        self = HostAnswer(heartbeat)
        version = LogIndex(try fields.number(1))
        since = try fields.has(2) ? LogIndex(try fields.number(2)) : nil
        round = try fields.number(3)
        probed = try fields.nodes(4)
        awaitsConfirmation = try fields.number(5) != 0
        mark = try fields.decoded(8)
        wantsSizes = try fields.number(10) != 0
        featureLevel = FeatureLevel(try fields.number32(11))
        stops = try fields.number(12) != 0 ? [] : nil
      }
      for each in try fields.messages(13) { stops?.append(try ShardKey(MessageFields(each))) }
      for each in try fields.messages(6) { assignments.append(try .init(MessageFields(each))) }
      for each in try fields.messages(9).map({ MessageFields($0) }) {
        deletions[try ShardKey(each)] = LogIndex(try each.number(4))
      }
      for each in try fields.messages(7) { removed.append(try ShardKey(MessageFields(each))) }
    }
  }
}

extension ShardAssignment {
  fileprivate func encode(into writer: inout WireWriter) {
    shard.encode(into: &writer)
    writer.varint(4, UInt32(routing.rawValue))
    writer.bytes(5, range.start)
    if let end = range.end { writer.alwaysBytes(6, end) }
    writer.replicas(7, [replica])
    writer.varint(8, UInt32(duty.rawValue))
    writer.varint(9, epoch.rawValue)
    if let leader { writer.string(10, leader.name) }
    writer.replicas(11, voters)
    writer.replicas(12, nextVoters)
    writer.replicas(13, learners)
    for (node, address) in addresses.sorted(by: { $0.key < $1.key }) {
      writer.message(14) {
        $0.string(1, node.name)
        $0.string(2, address)
      }
    }
    writer.origin(15, origin)
    writer.goal(16, wish, of: shard)
    writer.varint(17, revision.rawValue)
    writer.bool(18, isWatched)
    writer.bool(19, isUrgent)
    writer.varint(20, tableCreated.rawValue)
    writer.message(21, of: label)
    writer.bool(22, isSuspect)
    writer.bytes(23, plannedSplit ?? [])
    writer.message(24, of: quorum)
  }

  fileprivate init(_ fields: MessageFields) throws(WireError) {
    let key = try ShardKey(fields)
    _ = try fields.required(7)
    self.init(
      shard: key, routing: try fields.enumerated(4),
      range: ShardRange(
        shard: key.shard, start: try fields.bytes(5),
        end: try fields.has(6) ? try fields.bytes(6) : nil),
      replica: try fields.replicas(7)[0], duty: try fields.enumerated(8),
      epoch: PlacementEpoch(try fields.number(9)), leader: try fields.nodes(10).last,
      voters: try fields.replicas(11))
    nextVoters = try fields.replicas(12)
    learners = try fields.replicas(13)
    for each in try fields.messages(14) {
      addresses[try MessageFields(each).node(1)] = try MessageFields(each).text(2)
    }
    origin = try fields.origin(15)
    wish = try fields.goal(16, of: key)
    revision = LogIndex(try fields.number(17))
    tableCreated = LogIndex(try fields.number(20))
    isWatched = try fields.number(18) != 0
    isUrgent = try fields.number(19) != 0
    label = try fields.decoded(21) ?? label
    isSuspect = try fields.number(22) != 0
    plannedSplit = try fields.has(23) ? try fields.bytes(23) : nil
    quorum = try fields.decoded(24) ?? quorum
  }
}
