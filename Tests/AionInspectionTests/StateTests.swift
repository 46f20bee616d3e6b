import AionCatalog
import AionCluster
import AionInspection
import AionLog
import AionModel
import AionNode
import AionRaft
import AionText
import Foundation
import Testing

@Suite("States of the past")
struct StateTests {
  private let key = ShardKey(database: 1, relation: 16_384, shard: 7)
  private let shop: Workshop

  init() throws { shop = try Self.shop(key) }

  /// Two nodes, a shard that moves from one to the other and is then removed.
  private static func shop(_ key: ShardKey) throws -> Workshop {
    let shop = try Workshop()
    func placed(on node: NodeID) -> [ShardPlacement] {
      [ShardPlacement(shard: 7, node: node, role: .leader)]
    }
    try shop.write(Workshop.node("a"), Workshop.node("b"))
    try shop.write(.upsertShard(ShardDescriptor(key: key, placements: placed(on: "a"))))
    try shop.write(.updatePlacement(key, to: placed(on: "b")))
    try shop.write(.removeNode("b"), .removeShards(of: key.table), commit: 5)
    return shop
  }

  @Test("The state after an entry, and at a time, is the one that members had then")
  func moments() throws {
    let data = try shop.data()
    let third = try StateAtMoment(of: data, at: .index(3)).snapshot
    #expect(third.shard(key)?.leader?.node == "a")
    let later = try StateAtMoment(of: data, at: .time(Workshop.time(4))).snapshot
    #expect(later.applied == 4)
    #expect(later.shard(key)?.leader?.node == "b")
    #expect(try StateAtMoment(of: data, at: nil).snapshot.shardCount == 0)
    #expect(throws: UnknownState.self) { try StateAtMoment(of: data, at: .index(99)) }
  }

  @Test("A state is read from the snapshot before it, and known only from the oldest one on")
  func fromSnapshot() throws {
    let whole = try StateAtMoment(of: try shop.data(), at: .index(4)).snapshot
    let store = try #require(shop.log?.snapshots)
    let metadata = SnapshotMetadata(
      position: LogPosition(term: 1, index: 4), membership: Membership(voters: [1]))
    try ClusterState.write(whole, metadata, to: store, now: Workshop.time(4))
    let data = try shop.data()
    #expect(try StateAtMoment(of: data, at: .index(4)).snapshot.digest == whole.digest)
    #expect(try StateAtMoment(of: data, at: .index(6)).snapshot.shardCount == 0)
    var records: [any StateRecord] = []
    var snapshot = try SnapshotRecords(of: data, at: nil)
    try snapshot.forEach { records.append($0) }
    #expect(records.map(\.title) == ["node a", "node b", "shard 1/16384/shard-7"])
  }

  @Test("The life of a shard: each change from what was to what is, and who was refused")
  func history() throws {
    var events: [ObjectEvent] = []
    _ = try ObjectHistory(of: [.shard(key)], in: try shop.data()) { events.append($0) }
    #expect(events.map(\.index) == [3, 4, 6])
    #expect(events.map(\.change.kind) == ["created", "changed", "removed"])
    #expect(
      events[1].words.contains(#"placements ["a:leader"] → ["b:leader"]"#), "\(events[1].words)")
    #expect(events[2].words.contains("with: remove the shards of table 1/16384"))

    var ofNode: [ObjectEvent] = []
    _ = try ObjectHistory(of: [.node("b")], in: try shop.data()) { ofNode.append($0) }
    #expect(ofNode.last?.refusal != nil)
    #expect(ofNode.last?.index == 5)
  }

  @Test("The life of an object says who changed it, and why")
  func origins() throws {
    var removal = CommandBatch(.removeShard(key))
    let author = ChangeOrigin.Author(
      role: "admin", credential: #"token "ops""#, address: "10.0.0.7")
    removal.origin = ChangeOrigin(author: author, cause: "\(key): moved away\nother: full")
    let shop = try Workshop()
    try shop.write(Workshop.node("a"))
    let placement = ShardPlacement(shard: 7, node: "a", role: .leader)
    try shop.write(.upsertShard(ShardDescriptor(key: key, placements: [placement])))
    try shop.write([removal])
    var events: [ObjectEvent] = []
    _ = try ObjectHistory(of: [.shard(key)], in: try shop.data()) { events.append($0) }
    let last = try #require(events.last)
    #expect(last.author == author)
    #expect(last.cause == "moved away")
    #expect(last.words.hasSuffix(#"; by admin, token "ops", from 10.0.0.7; because "moved away""#))
    #expect(last.fields["author"]?["address"] == .text("10.0.0.7"))
  }

  @Test("A planner changes many shards at once, and each tells its own reason")
  func plannedChanges() throws {
    let shop = try Workshop()
    try shop.write(Workshop.node("a"), Workshop.node("b"))
    let keys = [7, 8].map { ShardKey(database: 1, relation: 16_384, shard: $0) }
    func placements(on node: NodeID, _ key: ShardKey) -> [ShardPlacement] {
      [ShardPlacement(shard: key.shard, node: node, role: .leader)]
    }
    for key in keys {
      try shop.write(.upsertShard(ShardDescriptor(key: key, placements: placements(on: "a", key))))
    }
    var batch = CommandBatch(
      keys.map { .updatePlacement($0, to: placements(on: "b", $0), expecting: nil) })
    let reasons = ["replace by voter b: a is down", "replace by voter b: a is being drained"]
    // As the planners write it: a line for each plan.
    batch.origin = ChangeOrigin(
      cause: zip(keys, reasons).map { "\($0): \($1)" }.joined(separator: "\n"))
    try shop.write([batch])
    for (key, reason) in zip(keys, reasons) {
      var events: [ObjectEvent] = []
      _ = try ObjectHistory(of: [.shard(key)], in: try shop.data()) { events.append($0) }
      let last = try #require(events.last)
      #expect(last.index == 5 && last.cause == reason && last.author == nil)
      #expect(last.commands == [batch.commands[key == keys[0] ? 0 : 1]])
      #expect(last.words.hasSuffix("; because \"\(reason)\""), "\(last.words)")
      #expect(last.fields["cause"] == .text(reason))
    }
  }

  @Test("A dropped database is found by the name that it had")
  func droppedDatabase() throws {
    let shop = try Workshop()
    try shop.write(.upsertRole(.superuser(named: "app")))
    try shop.write(
      .createDatabase(CreateDatabaseRequest(name: "sales", owner: "app"), createdAt: .epoch))
    try shop.write(.renameDatabase(2, to: "old"), .dropDatabase(2))
    let data = try shop.data()
    let shard = ShardKey(database: 2, relation: 16_384, shard: 7)
    for name in ["sales", "OLD"] {
      #expect(DatabaseNames.ids(named: name, in: data) == [2])
      #expect(ShardSubject("\(name)/16384/7")?.keys(in: data) == [shard])
    }
    #expect(ShardSubject("2/16384/shard-7")?.keys(in: data) == [shard])
    #expect(ShardSubject("other/16384/7")?.keys(in: data) == [])
    for text in ["16384/7", "/16384/7", "sales/7", "sales/x/7", "sales/16384/"] {
      #expect(ShardSubject(text) == nil, "\(text)")
    }
  }

  @Test("Two moments differ by the records that changed")
  func difference() throws {
    let data = try shop.data()
    let (before, after) = (
      try StateAtMoment(of: data, at: .index(2)).snapshot,
      try StateAtMoment(of: data, at: .index(3)).snapshot
    )
    var words: [String] = []
    before.forEachChange(to: after) { words.append($0.words) }
    #expect(words == ["created shard 1/16384/shard-7 on [a leader]"])
  }

  @Test("Two members differ at the first entry that they committed otherwise")
  func members() throws {
    let (one, other) = (shop, try Self.shop(key))
    let alike = try MemberComparison(try one.data(), try other.data())
    #expect(alike.lines.last == "no difference")
    try one.write(Workshop.node("c"))
    try other.write(Workshop.node("d"))
    let comparison = try MemberComparison(try one.data(), try other.data())
    guard case .entries(let first, let second)? = comparison.difference else {
      Issue.record("\(comparison)")
      return
    }
    #expect(first.index == 7)
    #expect(second.index == 7)
    #expect(comparison.common == 1...6)
  }

  @Test("Two members differ where a snapshot holds another state than the log leads to")
  func drifted() throws {
    let (one, other) = (shop, try Self.shop(key))
    let wrong = try StateAtMoment(of: try one.data(), at: .index(3)).snapshot
    let metadata = SnapshotMetadata(
      position: LogPosition(term: 1, index: 4), membership: Membership(voters: [1]))
    try ClusterState.write(wrong, metadata, to: try #require(other.log?.snapshots))
    let comparison = try MemberComparison(try one.data(), try other.data())
    guard case .states(let index, _, let first, let second)? = comparison.difference else {
      Issue.record("\(comparison)")
      return
    }
    #expect(index == 4)
    #expect(first.shard(key)?.leader?.node == "b")
    #expect(second.shard(key)?.leader?.node == "a")
  }
}
