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

  private func read<Asked: LeaderRequest>(_: Asked.Type, _ pages: [[UInt8]]) throws -> Asked.Answer
  {
    var answer: Asked.Answer?
    for page in pages { try Asked.read(page: page, into: &answer) }
    return try #require(answer)
  }

  @Test("An answer is read as it was written")
  func answers() throws {
    let typed = RestoreRequest.pages(of: Self.comparison)
    #expect(try read(RestoreRequest.self, typed) == Self.comparison)
  }

  @Test("The pages of a repeated request replace those of its first attempt")
  func repetition() throws {
    let shard = ForecastPage.Shard(Self.key, from: ["a"], to: ["b"], obstacle: nil)
    let answer = ForecastPage(notes: ["note"], shards: Array(repeating: shard, count: 2_001))
    let pages = ForecastRequest.pages(of: answer)
    #expect(pages.count == 4)
    #expect(try read(ForecastRequest.self, pages.prefix(2) + pages) == answer)
  }

  @Test("Each released request needs the role that it has always needed")
  func roles() throws {
    let requests = HostSamples.electorRequests(ttl: try #require(TimeToLive(.seconds(4))))
    let changing: [ClientRole] = [
      .writer, .admin, .reader, .admin, .admin, .reader, .reader, .admin,
    ]
    #expect(requests.map { $0.neededRole } == changing + [.reader, .reader])
    #expect(requests.flatMap { $0.nodes } == ["a", "b"])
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
    let later: [UInt8] = [0xF8, 0x01, 7]
    #expect(
      Request(later + RestoreRequest.survey.encoded(), timeout: .zero).further as? RestoreRequest
        == .survey)
  }

  @Test(
    "A request that is unknown or cut short is no survey",
    arguments: [[0xF8, 0x01, 7], [0x7A, 9], [0x7A, 2, 0x68, 1]] as [[UInt8]])
  func unknown(payload: [UInt8]) {
    #expect(Request(payload, timeout: .zero).further?.encoded() == nil)
  }

  @Test("A certificate that any member has seen renewed does not expire")
  func facts() throws {
    let later = WallTime.epoch.later(by: .seconds(15 * 86_400))
    let (ended, week) = (CertificateLife(until: .epoch), Duration.seconds(7 * 86_400))
    let fresh = CertificateLife(until: .epoch.later(by: week), length: week)
    let own = MemberFacts(zone: nil, nodeExpiries: ["a": ended, "b": ended, "removed": ended])
    let other = MemberFacts(zone: "z", nodeExpiries: ["a": .init(until: later), "c": fresh])
    #expect(try MemberFacts(decoding: other.encoded()) == other)
    #expect([own, other].expiring(among: ["a", "b", "c"], at: .epoch) == ["b": .epoch])
  }
}
