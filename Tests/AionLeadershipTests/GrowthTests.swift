import AionLeadership
import AionPlacement
import HostsRig
import Testing

@Suite("An event costs what it touches")
struct GrowthTests {
  private static let events: [PlayedLeader.Event] = [.node, .repair, .drain, .stop]

  private func count(
    _ event: PlayedLeader.Event, shards: Int, bystanders: Int = 0
  ) throws -> PlayedLeader.Figures {
    var cluster = try PlayedCluster(hosts: 12, shards: shards, inTablesOf: 20)
    try cluster.addBystanders(bystanders)
    // These are below the smallest cluster here, as the defaults are below a large one.
    cluster.rules.elections.workLimit = 4
    cluster.rules.patrolLimit = 20
    cluster.rules.sliceLimit = 20
    return try PlayedLeader(cluster) { .zero }.measure(event)
  }

  @Test("Among ten times the shards it costs the same", arguments: events + [.rest])
  func sameEvent(_ event: PlayedLeader.Event) throws {
    let small = try count(event, shards: 200, bystanders: 100)
    let large = try count(event, shards: 200, bystanders: 2_800)
    #expect(small.read > 0)
    #expect(large.read == small.read)
    #expect(large.judged == small.judged)
    #expect(large.assignments == small.assignments)
  }

  @Test(
    "If it touches ten times the shards, it costs twelve times as much at most",
    arguments: events + [.zone, .restore])
  func largerEvent(_ event: PlayedLeader.Event) throws {
    let small = try count(event, shards: 240)
    let large = try count(event, shards: 2_400)
    #expect(large.judged > small.judged)
    #expect(large.read <= small.read * 12)
    #expect(large.judged <= small.judged * 12)
    #expect(large.assignments <= small.assignments * 12)
  }

  @Test("Leaders return as their hand-overs finish, or else 16 in each pass")
  func leadersReturn() throws {
    var cluster = try PlayedCluster(hosts: 6, shards: 360, inTablesOf: 60)
    func time() throws -> Duration {
      try PlayedLeader(cluster) { .zero }.measure(.rebalance).elapsed
    }
    cluster.rules.sliceLimit = 20
    #expect(try time() < .seconds(10))
    cluster.rules.pacesLeaders = false
    #expect(try time() > .seconds(30))
  }
}
