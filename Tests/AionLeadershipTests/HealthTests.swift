import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import SupervisorSupport
import Testing

extension HostedCluster {
  /// The steps in the log whose descriptions begin so.
  func steps(_ prefix: String) -> Int {
    entries.joined().count {
      if case .advanceShard(let step) = $0 { step.description.hasPrefix(prefix) } else { false }
    }
  }

  /// Changes the statuses that the engines give.
  func editStatus(_ edit: @escaping (NodeID, inout ShardStatus) -> Void) {
    engine = { node, outcome in
      guard case .done(var status?) = outcome else { return }
      edit(node, &status)
      outcome = .done(status)
    }
  }

  /// The plans of the step `repair`.
  var repairs: [ShardChange] {
    var pass = watch.pass(over: 1, in: state)
    return pass.plans(for: .repair, in: Topology(of: 1, in: state)).changes
  }
}

@Suite("Sick replicas and nodes")
struct HealthTests {
  private let key = HostedCluster.key

  private func stalled() throws -> HostedCluster {
    let cluster = try HostedCluster()
    try cluster.pass(.seconds(2))
    cluster.lagging = ["b", "c"]
    cluster.write(1, to: key, on: "a")
    return cluster
  }

  @Test("A leader whose writes are not acknowledged is failed over within 5 s, despite its tail")
  func stalledLeader() throws {
    let cluster = try stalled()
    try cluster.pass(.milliseconds(2_900))
    #expect(cluster.entries.isEmpty)
    try cluster.pass(.milliseconds(1_600))
    #expect(cluster.leader == "b" && cluster.steps("seal") == 1)
  }

  @Test("A host without a limit for stalls keeps its leader")
  func stallLimitOff() throws {
    let cluster = try stalled()
    cluster.hosts["a"]?.stallLimit = nil
    try cluster.pass(.seconds(10))
    #expect(cluster.entries.isEmpty)
  }

  @Test("A stalled leader stays, and is listed, if the others are no majority")
  func noOtherMajority() throws {
    let cluster = try HostedCluster()
    cluster.hosts["c"] = nil
    try cluster.pass(.seconds(6))
    cluster.lagging = ["b"]
    cluster.write(1, to: key, on: "a")
    try cluster.pass(.seconds(6))
    #expect(cluster.steps("seal") == 0 && cluster.condition.cause == .stalledLeader)
  }

  @Test("A status call that hangs ends the leadership after the host's limit")
  func hungStatus() throws {
    let cluster = try HostedCluster()
    cluster.hosts["a"]?.statusLimit = .seconds(1)
    cluster.hung = ["a"]
    try cluster.pass(.milliseconds(2_500))
    #expect(cluster.leader == "b")
  }

  @Test("An engine that never shows an acknowledged write costs two failovers, and stays listed")
  func staleStatus() throws {
    let cluster = try HostedCluster()
    cluster.editStatus { $1.acknowledged = .zero }
    try cluster.pass(.seconds(60))
    #expect(cluster.steps("seal") == 2)
    #expect(cluster.condition.cause == .stalledLeader)
    #expect(cluster.condition.advice?.contains("stallLimit") == true)
    let health = ClusterFacts(cluster.counts().health).judged().health
    #expect(
      health.reasons?.filter { $0.contains(" leader") && $0.hasPrefix("shards") } == [
        "shards whose leader is stalled: 1"
      ])
    #expect(health.withoutLeader == 1, "the released count still has it")
  }

  @Test("A failed follower is listed unasked, and is replaced after 30 s, learner first")
  func failedFollower() throws {
    let cluster = try HostedCluster()
    cluster.engine = { if $0 == "c" { $1 = .failed("its file is corrupt") } }
    try cluster.pass(.seconds(10))
    #expect(cluster.condition.cause == .failedEngine)
    try cluster.pass(.seconds(19))
    #expect(cluster.repairs.isEmpty)
    try cluster.pass(.seconds(12))
    #expect(
      cluster.repairs.first?.placements.last == ShardPlacement(shard: 0, node: "d", role: .learner))
    #expect(cluster.steps("distrust") == 0)
  }

  @Test(
    "Without a spare node a failed copy is rebuilt, if maintenance is on", arguments: [true, false])
  func rebuildInPlace(maintains: Bool) throws {
    let cluster = try HostedCluster {
      $0.elections.replaceFailedAfter = .seconds(2)
      $0.maintenanceOff = maintains ? nil : "maintenance"
    }
    try cluster.apply(.setNodeDraining("d", to: true))
    var isCorrupt = true
    cluster.engine = { if $0 == "c", isCorrupt { $1 = .failed("its file is corrupt") } }
    cluster.onCall = { if case .drop = $1 { isCorrupt = false } }
    try cluster.pass(.seconds(25))
    #expect(isCorrupt != maintains && (cluster.condition.state == .serving) == maintains)
  }

  @Test("A voter without progress is listed, forbids a stop, and is replaced after replace_after")
  func behind() throws {
    let cluster = try HostedCluster { $0.replaceAfter = .seconds(10) }
    cluster.editStatus { $1.followers = ["c": .zero] }
    try cluster.pass(.seconds(13))
    #expect(cluster.condition.cause == .voterBehind && cluster.repairs.isEmpty)
    let limit = try #require(TimeToLive(.seconds(60)))
    let refusal = #expect(throws: ClusterError.self) {
      try cluster.ask(.stop(["b"], for: limit, by: nil))
    }
    #expect(refusal?.message.contains("c is behind") == true)
    try cluster.pass(.seconds(9))
    #expect(cluster.repairs.count == 1)
    cluster.editStatus { _, _ in }
    try cluster.pass(.seconds(3))
    #expect(cluster.condition.state == .serving && cluster.repairs.isEmpty)
  }

  @Test("A problem whose end was not heard is cleared by the next assignment")
  func unheardRecovery() throws {
    let cluster = try HostedCluster(.reported)
    try cluster.elect("a")
    let well = cluster.engine
    cluster.engine = { if $0 == "c" { $1 = .failed("the disk is full") } else { well($0, &$1) } }
    try cluster.pass(.seconds(10))
    cluster.engine = well
    cluster.onRequest = { if $0.node == "c" { $0.reports = [] } }
    try cluster.pass(.seconds(10))
    #expect(cluster.condition.cause == .failedEngine)
    cluster.onRequest = { _ in }
    try cluster.elect("a", term: 2)
    #expect(cluster.condition.state == .serving)
  }

  @Test("Nothing is copied for slowness while half of the nodes look slow")
  func overload() throws {
    let cluster = try HostedCluster { $0.elections.replaceFailedAfter = .seconds(2) }
    cluster.hung = ["b", "c"]
    try cluster.pass(.seconds(15))
    cluster.hung = ["c"]
    try cluster.pass(.seconds(10))
    #expect(cluster.repairs.isEmpty)
    #expect(cluster.counts().health.warnings.contains { $0.hasPrefix("b, c all look slow") })
    try cluster.pass(.seconds(55))
    #expect(cluster.repairs.count == 1)
  }

  @Test("A node that keeps restarting is listed, and is the last choice for a minute")
  func restartLoop() throws {
    let cluster = try HostedCluster()
    for _ in 1...3 {
      try cluster.start("b")
      try cluster.pass(.seconds(3))
    }
    #expect(cluster.condition.cause == .unstableNode)
    let new = CreateTableRequest(name: "u", database: 1).placements(
      ofShards: 8, in: cluster.state, by: cluster.rules.policy,
      observed: cluster.watch.observationsForNewTables(in: cluster.state))
    #expect(Set(new.joined().map(\.node)) == ["a", "c", "d"])
    cluster.hosts["a"] = nil
    try cluster.pass(.seconds(60))
    #expect(cluster.leader == "c" && cluster.watch.elector.unstableNodes(at: cluster.now).isEmpty)
  }

  @Test("The replacement of a failed voter goes on through a restart, unless that has mended it")
  func restartWhileReplaced() throws {
    let cluster = try HostedCluster { $0.elections.replaceFailedAfter = .seconds(15) }
    cluster.engine = { if $0 == "c" { $1 = .failed("its file is corrupt") } }
    try cluster.pass(.seconds(25))
    cluster.hosts["c"] = nil
    for second in 0..<20 {
      if second == 6 { try cluster.start("c") }
      try #require(cluster.repairs.count == 1, "after \(second) s")
      try cluster.pass(.seconds(1))
    }
    cluster.engine = { _, _ in }
    try cluster.start("c")
    try cluster.pass(.seconds(15))
    #expect(cluster.repairs.isEmpty)
  }

  @Test("A learner is not ready to vote while its node keeps restarting")
  func restartingLearner() throws {
    let cluster = try HostedCluster { $0.elections.replaceFailedAfter = .seconds(5) }
    let voters = try #require(cluster.state.shard(key)).placements
    let learner = ShardPlacement(shard: 0, node: "d", role: .learner)
    try cluster.apply(.changeShard(key, to: .placements(voters + [learner])))
    for _ in 1...3 {
      try cluster.start("d")
      try cluster.pass(.seconds(3))
    }
    #expect(cluster.watch.pass(over: 1, in: cluster.state).caughtUp.isEmpty)
    try cluster.pass(.seconds(10))
    #expect(cluster.watch.pass(over: 1, in: cluster.state).caughtUp.map(\.node) == ["d"])
  }

  @Test("The calls of a host with many idle replicas stay within its budget, and reach all")
  func budget() throws {
    let cluster = try HostedCluster(shards: 1_000)
    try cluster.pass(.seconds(1))
    var asked: [ShardKey] = []
    cluster.onCall = { if $0 == "a" { asked.append($1.shard) } }
    try cluster.pass(.seconds(3))
    #expect(asked.count <= 3 * 512 && Set(asked).count == 1_000 && cluster.entries.isEmpty)
  }
}
