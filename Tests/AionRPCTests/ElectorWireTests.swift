import AionModel
import AionRPC
import AionWire
import Testing

@Suite("Requests to the leader, and their answers")
struct ElectorWireTests {
  private static let key = ShardKey(database: 1, relation: 2, shard: 3)
  private static let comparison = RestoreComparison(
    .unconfirmed,
    findings: [
      .missingNode("a"), .unknownShard(key), .split(key, at: [8]), .notHeld(key),
      .changed(key, now: .init(["a", "d"], at: 9), inBackup: .init(["b"], at: 4)),
      .dropped(key.table), .disowned(key.table), .renamed(key.table, name: "t"),
      .renamedDatabase(2, name: "d"), .forcing(key, holders: ["a"], leftOut: ["b"]),
      .consequence(.goesOn, shards: 12),
    ], omitted: 2)

  @Test(
    "An answer is read as it was written, and as lines by release 0.3.0",
    arguments: [ElectorAnswer.restore(comparison), .view(status: 404, html: "<p>"), .lines([])])
  func answers(_ answer: ElectorAnswer) throws {
    #expect(try ElectorAnswer(decoding: answer.encoded()) == answer)
    let released = ForecastPage(notes: answer.asLines).encoded()
    #expect(ElectorAnswer.lines(answer.asLines).encoded() == released)
    #expect(try ElectorAnswer(decoding: released).asView?.status == answer.asView?.status)
  }

  @Test("Progress, an opening copy and the age of a problem cross the wire")
  func progress() throws {
    let key = ShardKey(database: 1, relation: 2, shard: 3)
    let heartbeat = Heartbeat(
      node: "n", rpcEndpoint: "n:1", agent: 1, timeToLive: try #require(TimeToLive(.seconds(4))))
    var request = HostRequest(heartbeat, disk: 1, leadership: .granted)
    request.activities[key] = ShardActivity("copying", bytes: 3, of: 8)
    request.reports = [ReplicaReport(shard: key, revision: 4, placing: 5)]
    request.reports[0].isOpening = true
    request.reports[0].troubledFor = .seconds(90)
    #expect(try HostRequest(decoding: request.encoded()) == request)
  }

  @Test("A request is found by its number, also behind a field of a later release")
  func numbers() {
    let released: [UInt8] = [15 << 3 | 2, 0]
    let later: [UInt8] = [0xF8, 0x01, 7]
    for (payload, expected) in [(released, false), (later + ElectorRequest.survey.encoded(), true)]
    {
      guard case .elector(.survey, expected)? = FurtherRequest(payload) else {
        Issue.record("\(payload) is not understood")
        continue
      }
    }
    #expect(FurtherRequest(later) == nil && FurtherRequest([15 << 3 | 2, 9]) == nil)
  }
}
