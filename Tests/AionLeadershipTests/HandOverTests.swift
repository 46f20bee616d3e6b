import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

@Suite("Hand-overs with slow and unwilling engines")
struct HandOverTests {
  private let key = HostedCluster.key

  @Test("A node that stops hands over 16 shards at first, and more while that is quick")
  func window() throws {
    let cluster = try HostedCluster(shards: 100)
    var paused: [Int] = []
    cluster.onEntry = { [unowned cluster] _ in
      paused.append(cluster.state.shardChanges().count(where: \.isWithoutGrant))
    }
    _ = try cluster.ask(.stop(["a"], for: try #require(TimeToLive(.seconds(60))), by: nil))
    #expect(paused.first { $0 > 0 } == 16 && (17...64).contains(paused.max() ?? 0))
    #expect(cluster.steps("grant") == 100 && cluster.steps("seal") == 0)
  }

  @Test("The target's time begins when the leader has finished its writes")
  func slowLeader() throws {
    let cluster = try HostedCluster()
    try cluster.apply(.changeShard(key, to: .leader("b")))
    cluster.onEntry = { [unowned cluster] _ in
      cluster.hung = ["a"]
      cluster.lagging = ["b"]
      cluster.write(1, to: key, on: "a")
    }
    try cluster.pass(.seconds(3))
    cluster.onEntry = { _ in }
    cluster.hung = []
    try cluster.pass(.seconds(1))
    #expect(cluster.steps("grant") == 0)
    cluster.lagging = []
    try cluster.pass(.seconds(1))
    #expect(cluster.leader == "b" && cluster.steps("seal") == 0)
  }

  @Test(
    "A learner that is steadily 0.7 s behind is promoted, if the setting allows",
    arguments: [1_000, 300])
  func distantLearner(lag: Int) throws {
    let cluster = try HostedCluster { $0.elections.catchUpLag = .milliseconds(lag) }
    let wanted =
      try #require(cluster.state.shard(key)).placements + [
        ShardPlacement(shard: 0, node: "d", role: .follower)
      ]
    cluster.lagging = ["d"]
    try cluster.apply(.changeShard(key, to: .placements(wanted)))
    var underWay = [ReplicaPosition](repeating: .zero, count: 7)
    for _ in 0..<50 {
      cluster.write(1, to: key, on: "a")
      underWay.append(try #require(cluster.copies["a"]?[key]))
      cluster.copies["d"] = [key: underWay.removeFirst()]
      try cluster.pass(.milliseconds(100))
    }
    #expect(cluster.state.shard(key)?.voters.count == (lag == 1_000 ? 4 : 3))
  }

  @Test("The furthest voter declines, and feeds a willing one for as long as that takes")
  func feeding() throws {
    let cluster = try HostedCluster()
    cluster.editStatus { if $0 == "b" { $1.objection = "it is only for backups" } }
    cluster.lagging = ["c"]
    cluster.write(5, to: key, on: "a")
    cluster.hosts["a"] = nil
    try cluster.pass(.seconds(30))
    #expect(cluster.assignment(on: "b")?.duty == .feed && cluster.steps("seal") == 1)
    #expect(cluster.hosts["b"]?.leaseEpoch(of: key, at: cluster.now) == nil)
    #expect(cluster.condition.state == .unavailable)
    cluster.lagging = []
    try cluster.pass(.seconds(1))
    #expect(cluster.leader == "c" && cluster.copies["c"]?[key]?.offset == 7)
  }

  @Test("A forced lead seals the shard, and needs no word of the old leader's engine")
  func forcedLead() throws {
    let cluster = try HostedCluster()
    cluster.hung = ["a"]
    #expect(throws: ClusterError.notAReplica(key, "d")) {
      try cluster.ask(.failOver(key, to: "d", by: nil))
    }
    _ = try cluster.ask(.failOver(key, to: "c", by: nil))
    try cluster.pass(.milliseconds(500))
    #expect(cluster.leader == "c" && cluster.steps("seal") == 1)
  }

  @Test("When all nodes fall silent and return, the leader stays, even if it is the last")
  func commonSilence() throws {
    let cluster = try HostedCluster()
    cluster.silent = ["a", "b", "c"]
    try cluster.pass(.seconds(8))
    cluster.silent = ["a"]
    try cluster.pass(.seconds(1))
    cluster.silent = []
    try cluster.pass(.seconds(1))
    #expect(cluster.leader == "a" && cluster.steps("grant") == 1)
  }
}
