import AionCatalog
import AionInspection
import AionModel
import Testing

@Suite("The history of a granted shard")
struct SealHistoryTests {
  @Test("It has each seal with its reason, and each grant once")
  func seals() throws {
    let shop = try Workshop()
    let key = ShardKey(database: 1, relation: 7, shard: 0)
    let time = try #require(TimeToLive(.seconds(9)))
    let request = CreateTableRequest(
      name: "granted", database: key.database, id: key.table.relation)
    let creation: [Command] = [
      .registerNode("h", rpcEndpoint: "h:1", agent: 1, timeToLive: time),
      .registerHost(HostIdentity(node: "h", agent: 1, disk: 1, leadership: .granted)),
      .createTable(request, placements: [[ShardPlacement(shard: 0, node: "h", role: .leader)]]),
    ]
    for command in [.raiseFeatureLevel(to: 2), .bootstrapDefault(owner: "ada")] + creation {
      try shop.write(command)
    }
    func history() throws -> [ObjectEvent] {
      var events: [ObjectEvent] = []
      _ = try ObjectHistory(of: [.shard(key), .leadership(key)], in: try shop.data()) {
        events.append($0)
      }
      return events
    }
    let created = try #require(history().last).index
    let grant = ShardStep.Action.grant(
      "h", process: Registration(created.rawValue - 2), alone: false)
    try shop.write(.advanceShard(ShardStep(.seal(reason: "h is down"), of: key, at: created)))
    try shop.write(.advanceShard(ShardStep(grant, of: key, at: created.next)))
    let lines = try history().map(\.words)
    try #require(lines.count == 3, "\(lines)")
    #expect(lines[1].contains(/sealed at .*h is down/) && lines[2].contains("grant"), "\(lines)")
  }
}
