import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

@Suite("No step of the supervisor looks at all shards")
struct ScaleTests {
  private let key = HostedCluster.key

  private func crowded() throws -> HostedCluster {
    try HostedCluster(shards: 20) { $0.elections.workLimit = 4 }
  }

  @Test("A new leader sends nothing to the hosts that are up to date")
  func upToDate() throws {
    let cluster = try crowded()
    cluster.changeLeader()
    try cluster.pass(.seconds(2))
    #expect(Set(cluster.answers.map(\.node)).count == 4)
    #expect(cluster.answers.allSatisfy { $0.assignments == 0 })
    #expect(cluster.hosts["a"]?.leaseEpoch(of: key, at: cluster.now) != nil)
  }

  @Test("A host that has missed the removal of its replica hears of it from the next leader")
  func missedRemoval() throws {
    let cluster = try HostedCluster()
    let voters = try #require(cluster.state.shard(key)).placements
    let learner = ShardPlacement(shard: 0, node: "d", role: .learner)
    try cluster.apply(.changeShard(key, to: .placements(voters + [learner])))
    try cluster.pass(.milliseconds(200))
    try #require(cluster.assignment(on: "d") != nil)
    cluster.silent = ["d"]
    // The waiting request of d must not bring the news.
    cluster.changeLeader()
    try cluster.apply(.changeShard(key, to: .placements(voters)))
    try cluster.pass(.milliseconds(200))
    cluster.changeLeader()
    cluster.silent = []
    try cluster.pass(.seconds(2))
    #expect(cluster.assignment(on: "d") == nil)
  }

  @Test("Until the census has come, only the hosts that need all their assignments wait")
  func census() throws {
    let cluster = try crowded()
    cluster.changeLeader()
    cluster.plane.heldJobs = []
    try cluster.start("c")
    try cluster.pass(.seconds(1))
    #expect(cluster.hosts["a"]?.leaseEpoch(of: key, at: cluster.now) != nil)
    #expect(cluster.answers.contains { $0.node == "a" } && cluster.assigned["c"] == nil)
    cluster.plane.releaseJobs()
    try cluster.pass(.milliseconds(200))
    #expect(cluster.assigned["c"]?.count == 20)
  }

  @Test("A reader sees a lost disk although the leader has not looked at the shard yet")
  func reader() throws {
    let cluster = try crowded()
    cluster.lagging = ["c"]
    cluster.write(1, to: key, on: "a")
    try cluster.start("c", withEmptyDisk: true)
    try cluster.pass(.milliseconds(40))
    cluster.changeLeader()
    cluster.plane.heldJobs = []
    #expect(cluster.condition.cause == .lostDisk)
  }

  @Test("All shards of a node are failed over, a few in each entry")
  func slices() throws {
    let cluster = try crowded()
    cluster.hosts["a"] = nil
    try cluster.pass(.seconds(7))
    #expect(cluster.state.replicaCounts(on: "a").leaders == 0 && cluster.steps("seal") == 20)
    #expect(cluster.entries.map(\.count).max() == 4)
  }
}
