import AionCatalog
import AionInspection
import AionModel
import Testing

@Suite("Databases and nodes that a command does not name")
struct ImpliedSubjectTests {
  private func placed(on node: NodeID) -> [ShardPlacement] {
    [ShardPlacement(shard: 7, node: node, role: .leader)]
  }

  @Test("A database that no snapshot has is named beside its id, in a dump and in a history")
  func names() throws {
    let shop = try Workshop()
    let key = ShardKey(database: 3, relation: 16_384, shard: 7)
    try shop.write(.upsertRole(.superuser(named: "app")), Workshop.node("a"))
    // The second creation is refused, and gets no id.
    for name in ["shop", "shop", "sales"] {
      try shop.write(
        .createDatabase(CreateDatabaseRequest(name: name, owner: "app"), createdAt: .epoch))
    }
    try shop.write(.upsertShard(ShardDescriptor(key: key, placements: placed(on: "a"))))
    try shop.write(.dropDatabase(3))
    let name = #"(database 3 is "sales")"#
    #expect(try shop.dump().lines.suffix(2).map { $0.hasSuffix(name) } == [true, true])
    #expect(try shop.dump { $0.from = 7 }.lines.map { $0.hasSuffix(name) } == [true])
    var events: [ObjectEvent] = []
    _ = try ObjectHistory(of: [.shard(key)], in: try shop.data()) { events.append($0) }
    #expect(events.map { $0.words.hasSuffix(name) } == [true, true])
  }

  @Test(
    "The commands of a node include those that take a replica off it", arguments: [false, true])
  func leaving(hasOutcomes: Bool) throws {
    let shop = try Workshop()
    let key = ShardKey(database: 1, relation: 16_384, shard: 7)
    try shop.write(Workshop.node("a"), Workshop.node("b"))
    try shop.write(.upsertShard(ShardDescriptor(key: key, placements: placed(on: "b"))))
    for node in ["a", "a", "b"] as [NodeID] {
      try shop.write(.updatePlacement(key, to: placed(on: node)))
    }
    try shop.write(.removeShards(of: key.table))
    try shop.takeSnapshot(at: 3)
    for (from, expected) in [(1, [2, 3, 4, 6, 7]), (4, [4, 6, 7])] as [(LogIndex, [Int])] {
      let (lines, _) = try shop.dump {
        ($0.filter.node, $0.hasOutcomes, $0.from) = ("b", hasOutcomes, from)
      }
      #expect(lines.compactMap { Int($0.split(separator: " ")[0]) } == expected)
    }
  }
}
