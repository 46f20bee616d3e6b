import AionModel
import AionPlacement
import Testing

/// A leader, its agents and a catalog, without clock and network. The test advances the time.
private final class World {
  /// Nothing depends on when it is.
  let start = ContinuousClock.now
  var now: ContinuousClock.Instant
  var table: LivenessTable
  var nodes: [NodeDescriptor] = []

  static let timeToLive = TimeToLive(milliseconds: 10_000) ?? shortest
  private static var shortest: TimeToLive { preconditionFailure("no time") }

  init() {
    now = start
    table = LivenessTable(from: start, longestLook: .seconds(1))
  }

  /// The log's answer to a registration.
  func register(_ node: NodeID, _ epoch: PlacementEpoch, agent: AgentID = 1) {
    nodes.removeAll { $0.id == node }
    nodes.append(
      NodeDescriptor(
        id: node, rpcEndpoint: "\(node):1",
        registration: NodeRegistration(
          epoch: epoch, agent: agent, timeToLive: Self.timeToLive)))
  }

  func change(_ node: NodeID, _ change: (inout NodeDescriptor) -> Void) {
    for place in nodes.indices where nodes[place].id == node { change(&nodes[place]) }
  }

  func heartbeat(
    _ node: NodeID, agent: AgentID = 1, _ registration: PlacementEpoch? = nil,
    applied: ApplyPosition? = nil
  ) -> Heartbeat {
    Heartbeat(
      node: node, rpcEndpoint: "\(node):1", agent: agent, timeToLive: Self.timeToLive,
      registration: registration, progress: NodeProgress(applied: applied))
  }

  func step(_ heartbeat: Heartbeat) -> HeartbeatStep {
    table.step(for: heartbeat, of: nodes.first { $0.id == heartbeat.node })
  }

  /// Whether the node has its whole time from now on.
  func hear(_ heartbeat: Heartbeat) -> Bool {
    guard case .extend(let registration) = step(heartbeat) else { return false }
    return table.heard(heartbeat, as: registration, received: now)
  }

  /// Time goes by with a look each quarter of a second.
  func pass(_ time: Duration) -> [SilentNode] {
    let end = now + time
    var silent: [SilentNode] = []
    while now < end {
      now = min(end, now + .milliseconds(250))
      table.look(at: nodes, now: now)
      silent += table.takeSilent(at: now)
    }
    return silent
  }

  func left(_ node: NodeID) -> Duration? { table.timeLeft(of: node, at: now) }
}

@Suite("The liveness of nodes, as the leader sees it")
struct LivenessTests {
  private let world = World()

  @Test(
    "A node is silent only after its time to live has passed without a heartbeat")
  func silence() {
    world.register("a", 1)
    world.register("b", 2)
    #expect(world.hear(world.heartbeat("a", 1)))
    for _ in 0..<20 {
      #expect(world.pass(.seconds(3)).filter { $0.node == "a" }.isEmpty)
      #expect(world.hear(world.heartbeat("a", 1)))
    }
    #expect(world.left("a") == .seconds(10))
    #expect(world.pass(.milliseconds(9_750)).isEmpty)
    #expect(world.left("a") == .milliseconds(250))
    #expect(
      world.pass(.milliseconds(250)) == [SilentNode(node: "a", registration: 1)])
  }

  @Test("Under a new leader the time to live of every live node begins anew")
  func grace() {
    world.register("a", 1)
    world.register("b", 2)
    // Registered by an operator, without an agent: it is not watched.
    world.nodes.append(NodeDescriptor(id: "c", rpcEndpoint: "c:1"))
    #expect(world.pass(.milliseconds(10_000)).isEmpty)
    #expect(world.table.nodes == ["a", "b"])
    #expect(world.left("c") == nil)
    #expect(
      world.pass(.milliseconds(250)).map(\.node) == ["a", "b"], "neither has sent a heartbeat")
    // Another leadership; the log has not marked them yet.
    world.table = LivenessTable(from: world.now, longestLook: .seconds(1))
    #expect(world.pass(.seconds(9)).isEmpty)
    #expect(world.hear(world.heartbeat("b", 2)))
    #expect(world.pass(.milliseconds(1_250)).map(\.node) == ["a"])
  }

  @Test("An expiring node is live again only with a new registration")
  func expiring() {
    world.register("a", 1)
    #expect(world.hear(world.heartbeat("a", 1)))
    #expect(world.pass(.milliseconds(10_250)).map(\.node) == ["a"])
    #expect(world.left("a") == .zero)
    #expect(world.pass(.seconds(20)).isEmpty, "it is decided once")
    // The decision is on its way through the log; the catalog still shows it live.
    #expect(world.step(world.heartbeat("a", 1)) == .register(renewing: 1))
    world.register("a", 7)
    #expect(world.hear(world.heartbeat("a", 1)))
    #expect(world.left("a") == .seconds(10))
    // The decision about the old registration says nothing of the new one.
    world.table.settle(SilentNode(node: "a", registration: 1))
    #expect(world.pass(.milliseconds(10_250)) == [SilentNode(node: "a", registration: 7)])
  }

  @Test("A node that could not be marked down is live again after a heartbeat")
  func settled() {
    world.register("a", 1)
    let silent = world.pass(.milliseconds(10_250))
    #expect(silent.count == 1)
    for node in silent { world.table.settle(node) }
    #expect(world.hear(world.heartbeat("a", 1)))
    #expect(world.left("a") == .seconds(10))
  }

  @Test("A heartbeat does not undo an expiry that was decided while it was handled")
  func race() {
    world.register("a", 1)
    let heartbeat = world.heartbeat("a", 1)
    #expect(world.pass(.seconds(10)).isEmpty)
    guard case .extend(let registration) = world.step(heartbeat) else {
      Issue.record("\(world.step(heartbeat))")
      return
    }
    let received = world.now
    #expect(world.pass(.milliseconds(250)).map(\.node) == ["a"])
    let isLive = world.table.heard(heartbeat, as: registration, received: received)
    #expect(!isLive)
    #expect(world.left("a") == .zero)
  }

  @Test(
    "An expired node registers again; one that an operator marked down does not")
  func down() {
    world.register("a", 1)
    world.change("a") { $0.isLive = false }
    #expect(world.step(world.heartbeat("a", 1)) == .register(renewing: 1))
    #expect(world.pass(.seconds(60)).isEmpty)
    #expect(world.left("a") == nil)
    world.change("a") { $0.registration = nil }
    #expect(world.step(world.heartbeat("a", 1)) == .tell(.heldDown))
    #expect(world.step(world.heartbeat("a")) == .tell(.heldDown))
    world.change("a") { $0.isLive = true }
    #expect(world.step(world.heartbeat("a", 1)) == .register(renewing: 1))
  }

  @Test("A removed node may register with a new process; its old process is notified")
  func removed() {
    #expect(world.step(world.heartbeat("a")) == .register(renewing: nil))
    #expect(world.step(world.heartbeat("a", 1)) == .tell(.removed))
    world.register("a", 1)
    _ = world.pass(.seconds(1))
    world.nodes = []
    #expect(world.pass(.seconds(30)).isEmpty, "what is removed cannot be silent")
    #expect(world.table.count == 0)
  }

  @Test(
    "Of two processes for one node the later one counts; the earlier one gets its address")
  func superseded() {
    world.register("a", 5, agent: 2)
    #expect(
      world.step(world.heartbeat("a", agent: 1, 3)) == .tell(.superseded(rpcEndpoint: "a:1")))
    #expect(world.step(world.heartbeat("a", agent: 1)) == .register(renewing: nil))
    // Its own registration, which it does not know yet.
    #expect(world.hear(world.heartbeat("a", agent: 2)))
    #expect(world.hear(world.heartbeat("a", agent: 2, 3)))
    // From a time that the log has forgotten: a cluster that was restored.
    #expect(world.step(world.heartbeat("a", agent: 1, 9)) == .register(renewing: 9))
  }

  @Test("A changed time to live needs a new registration")
  func otherTime() {
    world.register("a", 1)
    var heartbeat = world.heartbeat("a", 1)
    heartbeat.timeToLive = TimeToLive(milliseconds: 5) ?? heartbeat.timeToLive
    #expect(world.step(heartbeat) == .register(renewing: 1))
  }

  @Test(
    "A goodbye marks the node down, unless it is down, removed or registered by another process")
  func goodbye() {
    var heartbeat = world.heartbeat("a", 1)
    heartbeat.isGoodbye = true
    #expect(world.step(heartbeat) == .tell(.departed))
    world.register("a", 1)
    #expect(world.step(heartbeat) == .depart(1))
    world.register("a", 4, agent: 2)
    #expect(world.step(heartbeat) == .tell(.departed))
    world.register("a", 1)
    world.change("a") { $0.isLive = false }
    #expect(world.step(heartbeat) == .tell(.departed))
  }

  @Test("A pause of the leader does not count as silence of the nodes")
  func absence() {
    world.register("a", 1)
    world.register("b", 2)
    #expect(world.hear(world.heartbeat("a", 1)))
    #expect(world.pass(.seconds(4)).isEmpty)
    #expect(world.hear(world.heartbeat("b", 2)))
    // It hangs for a minute.
    world.now += .seconds(60)
    world.table.look(at: world.nodes, now: world.now)
    let silent = world.table.takeSilent(at: world.now)
    #expect(silent.isEmpty)
    // A second of it counts: that much may pass between two looks.
    #expect(world.left("a") == .seconds(5))
    #expect(world.left("b") == .seconds(9))
    #expect(world.pass(.milliseconds(5_000)).map(\.node) == ["a"])
  }
}

@Suite("Caught-up learners, by the reports of nodes")
struct ReportedProgressTests {
  private let world = World()
  private let shard = ShardDescriptor(
    key: ShardKey(database: 1, relation: 2, shard: 3),
    placements: [
      ShardPlacement(shard: 3, node: "lead", role: .leader),
      ShardPlacement(shard: 3, node: "learn", role: .learner),
    ])

  init() {
    world.register("lead", 1)
    world.register("learn", 2)
  }

  private var caughtUp: Bool { !world.table.caughtUpLearners(among: [shard]).isEmpty }

  private func report(_ node: NodeID, _ progress: NodeProgress) {
    world.now += .milliseconds(100)
    var heartbeat = world.heartbeat(node, node == "lead" ? 1 : 2)
    heartbeat.progress = progress
    #expect(world.hear(heartbeat))
  }

  @Test("A learner is caught up if it has applied the position of its leader's last report")
  func reached() {
    #expect(!caughtUp)
    report("lead", NodeProgress(applied: 100))
    #expect(!caughtUp)
    report("learn", NodeProgress(applied: 99))
    #expect(!caughtUp)
    report("learn", NodeProgress(applied: 100))
    #expect(
      world.table.caughtUpLearners(among: [shard])
        == [ReplicaCatchupKey(shard: shard.key, node: "learn")])
    #expect(world.table.applied(of: "learn") == 100)
  }

  @Test("No learner is caught up while its leader is at position 0, in either kind of log")
  func emptyLeader() {
    for progress in [NodeProgress(applied: 0), NodeProgress(shards: [shard.key: 0])] {
      report("lead", progress)
      report("learn", progress)
      #expect(!caughtUp)
    }
    report("lead", NodeProgress(shards: [shard.key: 1]))
    report("learn", NodeProgress(shards: [shard.key: 1]))
    #expect(caughtUp)
  }

  @Test("A learner close behind is caught up, although its leader always reports after it")
  func closeBehind() {
    report("lead", NodeProgress(applied: 100))
    for position in [UInt64](1...5) {
      report("learn", NodeProgress(applied: ApplyPosition(100 + position * 10 - 1)))
      report("lead", NodeProgress(applied: ApplyPosition(100 + position * 10)))
      #expect(caughtUp)
    }
    // The leader has reported twice since then, so its earlier report is no longer known.
    report("lead", NodeProgress(applied: 1_000))
    #expect(!caughtUp, "the report before the learner's is not known any more")
  }

  @Test("Positions are compared only within one log: the shard's own or the common one")
  func logs() {
    report("lead", NodeProgress(applied: 5, shards: [shard.key: 100]))
    report("learn", NodeProgress(applied: 200))
    #expect(!caughtUp, "200 of the common log is not 100 of the shard's own")
    report("learn", NodeProgress(applied: 0, shards: [shard.key: 100]))
    #expect(caughtUp)
    report("lead", NodeProgress(applied: 5))
    report("learn", NodeProgress(applied: 0, shards: [shard.key: 100]))
    #expect(!caughtUp)
  }

  @Test("No learner is caught up while its node or the leader's is down or reports nothing")
  func silent() {
    report("lead", NodeProgress())
    report("learn", NodeProgress(applied: 100))
    #expect(!caughtUp)
    report("lead", NodeProgress(applied: 1))
    report("learn", NodeProgress(applied: 1))
    #expect(caughtUp)
    world.change("lead") { $0.isLive = false }
    _ = world.pass(.milliseconds(250))
    #expect(!caughtUp)
  }

  @Test("Reports from before a new registration do not count")
  func newLife() {
    report("lead", NodeProgress(applied: 1))
    report("learn", NodeProgress(applied: 1))
    #expect(caughtUp)
    world.register("learn", 9)
    _ = world.pass(.milliseconds(250))
    #expect(!caughtUp)
  }

  @Test("A report has at most as many shards as its limit, the first ones")
  func limit() {
    var progress = NodeProgress()
    for number in 0..<UInt32(NodeProgress.shardLimit) + 10 {
      progress.shards[ShardKey(database: 1, relation: 1, shard: ShardID(number))] = 1
    }
    #expect(progress.reportedShards.count == NodeProgress.shardLimit)
    #expect(progress.reportedShards.last?.shard.shard == ShardID(16_383))
  }
}
