import AionCatalog
import AionInspection
import AionLog
import AionModel
import AionRaft
import Foundation
import Testing

@Suite("Printing entries")
struct EntryDumpTests {
  private func lines(
    _ shop: Workshop, _ change: (inout EntryDump.Options) -> Void = { _ in }
  ) throws -> [String] {
    try shop.dump(change).lines
  }

  /// A node that has a replica cannot be removed.
  private func refusal() throws -> Workshop {
    let shop = try Workshop()
    let key = ShardKey(database: 1, relation: 16_384, shard: 7)
    let leader = ShardPlacement(shard: 7, node: "a", role: .leader)
    try shop.write(Workshop.node("a"), Workshop.node("b"))
    try shop.write(.upsertShard(ShardDescriptor(key: key, placements: [leader])))
    try shop.write(.removeNode("a"), .removeNode("b"), .markNode("a", live: true))
    return shop
  }

  @Test("With the state before, a refused command does not look like one that was made")
  func outcomes() throws {
    let shop = try refusal()
    let lines = try lines(shop) { $0.hasOutcomes = true }
    #expect(lines[3].contains("  refused: remove node a (") == true, "\(lines[3])")
    #expect(lines[4].hasSuffix("  remove node b"), "\(lines[4])")
    #expect(lines[5].hasSuffix("  unchanged: mark node a live"), "\(lines[5])")
  }

  @Test("Programs get each command's fields, and what became of it")
  func json() throws {
    let lines = try lines(try refusal()) {
      $0.form = .json
      $0.hasOutcomes = true
      $0.from = 3
      $0.to = 4
    }
    let objects = try lines.map { line in
      try #require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
    }
    #expect(objects.map { $0["index"] as? Int } == [3, 4])
    #expect(objects.map { $0["outcome"] as? String } == ["done", "refused"])
    let placed = try #require((objects[0]["commands"] as? [[String: Any]])?.first)
    #expect(placed["kind"] as? String == "upsertShard")
    #expect(placed["shard"] as? String == "1/16384/shard-7")
    #expect(placed["placements"] as? [String] == ["a:leader"])
    let removed = try #require((objects[1]["commands"] as? [[String: Any]])?.first)
    #expect(removed["node"] as? String == "a")
    #expect(objects[1]["words"] as? [String] == ["remove node a"])
  }

  @Test("Filters find what is about an object, a kind, a time or a text")
  func filters() throws {
    let shop = try refusal()
    func count(_ change: (inout EntryDump.Options) -> Void) throws -> Int {
      try lines(shop, change).count
    }
    #expect(try count { $0.filter.node = "b" } == 2)
    let shard = ShardKey(database: 1, relation: 16_384, shard: 7)
    #expect(try count { $0.filter.shards = [shard] } == 1)
    #expect(try count { $0.filter.shards = [] } == 0)
    #expect(try count { $0.filter.kinds = ["removeNode"] } == 2)
    #expect(try count { $0.filter.since = Workshop.time(5) } == 2)
    #expect(try count { $0.filter.until = Workshop.time(5) } == 5)
    #expect(try count { $0.pattern = try? TextPattern("node a") } == 3)
    #expect(try count { $0.pattern = try? TextPattern("node [ab]$") } == 2)
    #expect(try count { $0.limit = 4 } == 4)
    #expect(try count { $0.filter.role = "postgres" } == 0)
  }

  @Test("No more than the limit is printed, however many there are")
  func limit() throws {
    let shop = try Workshop()
    let nodes = try (1...2_000).map { CommandBatch(Workshop.node(try NodeID("node-\($0)"))) }
    for start in stride(from: 0, to: 2_000, by: 200) {
      try shop.write(Array(nodes[start..<(start + 200)]))
    }
    for limit in [1, 128, 300, 1_999] {
      #expect(try lines(shop) { $0.limit = limit }.count == limit)
    }
  }

  @Test("What a later leader replaced says so, and what nobody is known to have agreed to")
  func fates() throws {
    let shop = try Workshop(founders: [1, 2, 3])
    try shop.write([.init(Workshop.node("a")), .init(Workshop.node("b"))], commit: 1)
    try shop.write([.init(Workshop.node("c"))], from: 2, term: 2, commit: 2)
    try shop.write([.init(Workshop.node("d"))], term: 2, commit: 2)
    let lines = try lines(shop)
    #expect(lines.count == 4)
    #expect(lines[0].contains("  upsert node a "), "\(lines[0])")
    #expect(lines[1].contains("  overwritten: upsert node b "), "\(lines[1])")
    #expect(lines[2].contains("  upsert node c "), "\(lines[2])")
    #expect(lines[3].contains("  not known to be committed: upsert node d "), "\(lines[3])")
  }

  @Test("A leader's first entry, which has no time, has that of what was written before it")
  func firstEntry() throws {
    let shop = try Workshop()
    try shop.write([Entry(index: 1, term: 1)])
    try shop.write(Workshop.node("a"))
    try shop.write([Entry(index: 3, term: 2)], term: 2)
    let lines = try lines(shop)
    #expect(lines[0].contains(" >2026-03-01T12:00:00.000Z"), "\(lines[0])")
    #expect(lines[2].contains(" >2026-03-01T12:00:02.000Z"), "\(lines[2])")
  }

  @Test("Following goes on with what is written, also in another segment")
  func following() throws {
    let shop = try Workshop()
    try shop.write(Workshop.node("a"))
    var bytes: [UInt8] = []
    var dump = try EntryDump(of: try shop.data(), .init()) { bytes += $0 }
    var written = 1
    try dump.follow {
      guard written < 200 else { return false }
      for _ in 0..<20 {
        written += 1
        do { try shop.write(Workshop.node(NodeID("node-\(written)"))) } catch { return false }
      }
      return true
    }
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    #expect(try shop.names(in: "log").count > 1)
    #expect(lines.count == written + 1)
    #expect(lines.last?.contains("upsert node node-\(written) ") == true)
  }

  @Test("What a damaged batch at the end of a segment has replaced does not count as committed")
  func replacedBeforeSegment() throws {
    let shop = try Workshop(founders: [1, 2, 3])
    try shop.writeNodes(1...99, 2, commit: 0)
    try shop.writeNodes(100...103, named: "stale", 2, commit: 99)
    try shop.writeLong(100...102, 3, commit: 99)
    for number in 103...110 as ClosedRange<UInt64> {
      try shop.writeNodes(number...number, 3, commit: number - 1)
    }
    try shop.damageHeader(from: 100, count: 3)
    var stream = try EntryStream(of: try shop.data(), passesDamage: true)
    var fates: [Fate] = []
    while let run = try stream.next() {
      for entry in run.entries where entry.index == 103 { fates.append(run.fate) }
    }
    #expect(fates == [.overwritten, .committed])
  }
}
