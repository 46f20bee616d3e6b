import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import Testing

/// Hosts and a leader between which messages take no time. Engines do at once what they are told.
private final class HostedCluster {
  var state = ClusterState()
  var now = ContinuousClock.now
  var watch: ClusterWatch
  var hosts: [NodeID: HostCore] = [:]
  /// Changes what an engine answers.
  var engine: (NodeID, inout EngineCall.Outcome) -> Void = { _, _ in }
  private(set) var entries: [[Command]] = []
  private(set) var answers: [(node: NodeID, reports: Int, assignments: Int)] = []
  private var assigned: [NodeID: [ShardKey: ShardAssignment]] = [:]
  private var held:
    [(request: HostRequest, answer: HeartbeatAnswer, until: ContinuousClock.Instant)] = []

  static let key = ShardKey(database: 1, relation: 16_384, shard: 0)

  /// The hosts a to d, and shards on the first three.
  init(shards: UInt32 = 1, _ kind: LeadershipKind = .granted) throws {
    watch = ClusterWatch(MaintenanceRules(), from: now, longestLook: .seconds(60))
    try apply(.raiseFeatureLevel(to: .newest), .bootstrapDefault(owner: "ada"))
    for node in ["a", "b", "c", "d"] as [NodeID] {
      let heartbeat = Heartbeat(
        node: node, rpcEndpoint: "\(node):1", agent: 1,
        timeToLive: try #require(TimeToLive(.seconds(4))))
      hosts[node] = HostCore(HostRequest(heartbeat, disk: 1, leadership: kind), holding: [])
    }
    try pass(.seconds(1))
    let roles: [(NodeID, ReplicaRole)] = [("a", .leader), ("b", .follower), ("c", .follower)]
    let placements = (0..<shards).map { id in
      roles.map { ShardPlacement(shard: ShardID(id), node: $0, role: $1) }
    }
    try apply(.createTable(CreateTableRequest(name: "t", database: 1), placements: placements))
    try pass(.milliseconds(200))
    (entries, answers) = ([], [])
  }

  var leader: NodeID? { state.snapshot.shard(Self.key)?.leader?.node }

  func assignment(on node: NodeID) -> ShardAssignment? { assigned[node]?[Self.key] }

  func apply(_ commands: Command...) throws { try apply(commands) }

  func apply(_ commands: [Command]) throws {
    _ = try state.apply(CommandBatch(commands), at: state.snapshot.applied.next).get()
    entries.append(commands)
  }

  func pass(_ time: Duration) throws {
    for _ in 0..<Int(time / .milliseconds(20)) {
      now += .milliseconds(20)
      watch.look(at: state.snapshot, now: now)
      for silent in watch.takeSilent(at: now) {
        try apply(.expireNode(silent.node, registration: silent.registration))
      }
      for node in hosts.keys.sorted() { try run(node) }
      watch.elector.follow(state.snapshot, at: now)
      let commands = watch.elector.takeCommands(at: now)
      if !commands.isEmpty { try apply(commands) }
      watch.elector.follow(state.snapshot, at: now)
      let woken = watch.elector.takeWoken()
      for (request, heartbeat, until) in exchange(&held, with: []) {
        if until <= now || woken.contains(request.node) {
          answer(request, heartbeat)
        } else {
          held.append((request, heartbeat, until))
        }
      }
    }
  }

  private func run(_ node: NodeID) throws {
    for call in hosts[node]?.takeCalls(at: now) ?? [] {
      if case .assign(let assignment) = call {
        assigned[node, default: [:]][call.shard] = assignment
      }
      // Every replica has the first entry of the shard's last leader.
      let epoch = state.snapshot.shard(call.shard)?.leader?.leaseEpoch ?? .zero
      let position = ReplicaPosition(epoch: epoch, offset: 1)
      var outcome = EngineCall.Outcome.done(ShardStatus(position: position, acknowledged: position))
      engine(node, &outcome)
      hosts[node]?.finish(call.shard, outcome, at: now)
    }
    for request in hosts[node]?.takeRequests(at: now) ?? [] {
      func respond() throws -> ClusterWatch.HostResponse {
        try watch.respond(to: request, arrival: (now, state.snapshot), in: state.snapshot, now: now)
      }
      if case .propose(let batch) = try respond() { try apply(batch.commands) }
      guard case .admitted(let heartbeat) = try respond() else { continue }
      if request.waits, !watch.elector.hasNews(for: request) {
        held.append((request, heartbeat, now + request.longestWait))
      } else {
        answer(request, heartbeat)
      }
    }
  }

  private func answer(_ request: HostRequest, _ heartbeat: HeartbeatAnswer) {
    let answer = watch.elector.answer(to: request, with: heartbeat)
    answers.append((request.node, request.reports.count, answer.assignments.count))
    hosts[request.node]?.handle(answer, request: request.sequence, at: now)
  }
}

@Suite("The elector and its hosts")
struct ElectorTests {
  private let key = HostedCluster.key

  @Test("A thousand shards of a dead node fail over in three log entries, to both survivors")
  func manyShards() throws {
    let cluster = try HostedCluster(shards: 1_000)
    cluster.hosts["a"] = nil
    try cluster.pass(.milliseconds(4_200))
    #expect(cluster.entries.map(\.count) == [1, 1_000, 1_000])
    #expect(["b", "c"].map { cluster.state.snapshot.replicaCounts(on: $0).leaders } == [500, 500])
  }

  @Test(
    "A host with a thousand shards that wait for a majority asks its engine four times a second")
  func crowd() throws {
    let cluster = try HostedCluster(shards: 1_000)
    (cluster.hosts["a"], cluster.hosts["b"]) = (nil, nil)
    try cluster.pass(.seconds(5))
    var calls = 0
    cluster.engine = { _, _ in calls += 1 }
    try cluster.pass(.seconds(1))
    #expect((3_000...4_000).contains(calls))
  }

  @Test("Shards at rest are in no request and no answer, and a change reaches only its nodes")
  func atRest() throws {
    let cluster = try HostedCluster(shards: 100)
    try cluster.pass(.seconds(3))
    #expect(
      cluster.answers.count >= 8 && cluster.answers.allSatisfy { $0.reports + $0.assignments == 0 })
    let before = cluster.answers.count
    try cluster.apply(.changeShard(key, to: .leader("b")))
    try cluster.pass(.milliseconds(300))
    #expect(cluster.leader == "b")
    #expect(cluster.answers[before...].allSatisfy { $0.node != "d" && $0.assignments <= 1 })
  }

  @Test("An engine that declines is passed over, and its reason is shown")
  func declining() throws {
    let cluster = try HostedCluster()
    cluster.engine = { node, outcome in
      guard node != "c", case .done(var status?) = outcome else { return }
      status.objection = "\(node) is compacting"
      outcome = .done(status)
    }
    cluster.hosts["a"]?.refresh(key, at: cluster.now)
    try cluster.pass(.seconds(1))
    #expect(cluster.leader == "c")
    let lines = cluster.watch.elector.explanation(of: key, at: cluster.now)
    #expect(lines.contains("the engine on b declines to lead: b is compacting"), "\(lines)")
  }

  @Test("Without a majority a shard waits and says for which nodes, until it is forced")
  func force() throws {
    let cluster = try HostedCluster()
    (cluster.hosts["a"], cluster.hosts["b"]) = (nil, nil)
    try cluster.pass(.seconds(20))
    let lines = cluster.watch.elector.explanation(of: key, at: cluster.now)
    #expect(
      cluster.leader == "a" && lines.contains { $0.contains("no report from a, b") }, "\(lines)")
    try cluster.apply(.changeShard(key, to: .survivor))
    try cluster.pass(.seconds(1))
    #expect(cluster.state.snapshot.shard(key)?.voters.map(\.node) == ["c"])
  }

  @Test("A reserved stop moves the leader, forbids a second stop, and the leader returns after it")
  func stop() throws {
    let cluster = try HostedCluster()
    func obstacles(_ node: NodeID) throws -> [String] {
      cluster.watch.elector.probe([node], at: cluster.now)
      try cluster.pass(.seconds(1))
      return cluster.watch.elector.obstacles(toStopOf: [node], at: cluster.now).map(\.reason)
    }
    #expect(try obstacles("a").isEmpty)
    try cluster.apply(.reserveStop(["a"], for: TimeToLive(.seconds(5))))
    #expect(try obstacles("b") == ["a has a stop reserved, b is to stop"] && cluster.leader != "a")
    try cluster.pass(.seconds(5))
    #expect(cluster.leader == "a")
  }

  @Test("The catalog follows an engine that elects, and a plan reaches that as a wish")
  func reported() throws {
    let cluster = try HostedCluster(.reported)
    try cluster.apply(.changeShard(key, to: .leader("c")))
    try cluster.pass(.milliseconds(200))
    #expect(cluster.leader == "a" && cluster.assignment(on: "b")?.wish == .leader("c"))
    cluster.engine = { node, outcome in
      guard node != "a" else { return }
      let election = ShardElection(term: node == "c" ? 3 : 2, voters: ["a", "b", "c"])
      outcome = .done(ShardStatus(position: .zero, election: election))
    }
    try cluster.pass(.milliseconds(400))
    #expect(cluster.leader == "c" && cluster.assignment(on: "b")?.wish == nil)
  }

  @Test("A reported table without hosts follows the primary of the highest timeline")
  func primary() throws {
    var state = ClusterState()
    func apply(_ commands: [Command]) throws {
      _ = try state.apply(CommandBatch(commands), at: state.snapshot.applied.next).get()
    }
    let roles: [(NodeID, ReplicaRole)] = [("a", .leader), ("b", .follower)]
    let placements = roles.map { ShardPlacement(shard: 0, node: $0, role: $1) }
    let request = CreateTableRequest(
      name: "t", database: 1, id: key.table.relation, routing: .modulo, leadership: .reported)
    try apply([
      .raiseFeatureLevel(to: .newest), .bootstrapDefault(owner: "ada"),
      .upsertShard(ShardDescriptor(key: key, placements: placements)), .createTable(request),
    ])
    try apply(state.snapshot.steps(followingPrimary: "b", term: 2))
    #expect(state.snapshot.shard(key)?.leader?.node == "b")
    for (node, term) in [("a", 1), ("b", 2), ("x", 3)] as [(NodeID, UInt64)] {
      #expect(state.snapshot.steps(followingPrimary: node, term: term).isEmpty)
    }
  }

  @Test("A host with copies on a disk that the catalog does not know is refused")
  func foreignDisk() throws {
    let cluster = try HostedCluster()
    let heartbeat = Heartbeat(
      node: "a", rpcEndpoint: "a:1", agent: 2, timeToLive: try #require(TimeToLive(.seconds(4))))
    let copy = StoredReplica(shard: key, position: .zero, start: [])
    cluster.hosts["a"] = HostCore(
      HostRequest(heartbeat, disk: 9, leadership: .granted), holding: [copy])
    #expect(throws: Refusals.foreignDisk("a")) { try cluster.pass(.seconds(1)) }
  }

  @Test(
    "A reported election costs one entry at most, whichever voters it names", arguments: [3, 65])
  func oddElection(voters count: Int) throws {
    let cluster = try HostedCluster(.reported)
    let voters = try ["a", "b", "c"] + (3..<count).map { try NodeID("n\($0)") }
    cluster.engine = { node, outcome in
      guard node == "b" else { return }
      outcome = .done(
        ShardStatus(position: .zero, election: ShardElection(term: 2, voters: voters + voters)))
    }
    cluster.hosts["b"]?.refresh(key, at: cluster.now)
    try cluster.pass(.seconds(2))
    let lines = cluster.watch.elector.explanation(of: key, at: cluster.now)
    #expect(cluster.entries.count == (count == 3 ? 1 : 0))
    #expect(count == 3 ? cluster.leader == "b" : "\(lines)".contains("at most 64 replicas"))
  }
}
