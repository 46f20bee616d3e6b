import AionCatalog
import AionModel
import Testing

@Suite("Commands on shards whose leadership is granted or reported")
struct HostedShardCommandTests {
  private let key = ShardKey.orders(0)
  var machine: Machine

  init() throws {
    machine = try .shop()
    try machine.apply(CommandBatch(["a", "b", "c", "d"].flatMap { Command.host($0) }))
    try machine.apply(.hostedTable())
  }

  private var shard: HostedShard { get throws { try #require(machine.snapshot.hostedShard(key)) } }

  /// - Returns: Whether the step was taken.
  private mutating func step(_ action: ShardStep.Action) throws -> Bool {
    try machine.apply(.advanceShard(ShardStep(action, of: key, at: shard.record.revision)))
      .hasChanges
  }

  @Test("A table takes the kind of its hosts, and a shard at rest has no other record")
  func kind() throws {
    #expect(machine.snapshot.leadership(of: .orders) == .granted)
    #expect(try machine.snapshot.isGranteeRunning(shard))
    #expect(ShardLeadership.count(in: machine.snapshot) == 0)
  }

  @Test("For balance, a leader counts at the target of its hand-over, or at its home after a stop")
  mutating func expectedLeaders() throws {
    func leaders(on node: NodeID) -> Int? {
      machine.snapshot.expectedReplicaCounts()[node]?.leaders
    }
    let home = try shard.leader.node
    let other = try #require(shard.voters.first { $0.node != home }).node
    let before = [home, other].map { machine.snapshot.replicaCounts(on: $0).leaders }
    #expect(try step(.aim(at: other, returns: false)))
    #expect([leaders(on: home), leaders(on: other)] == [before[0] - 1, before[1] + 1])
    #expect(try step(.cancel(reason: "")))
    #expect(try step(.revoke(for: other, returns: true)))
    let process = try #require(machine.snapshot.hostProcess(of: other))
    #expect(try step(.grant(other, process: process, alone: false)))
    #expect(machine.snapshot.replicaCounts(on: other).leaders == before[1] + 1)
    #expect([leaders(on: home), leaders(on: other)] == before)
  }

  @Test("Feeding is a grant at a new epoch that is revoked at once, and follows only a seal")
  mutating func feeding() throws {
    try machine.apply(.raiseFeatureLevel(to: .newest))
    let process = try #require(machine.snapshot.hostProcess(of: "b"))
    #expect(try !step(.feed("b", process: process, target: "c")))
    #expect(try step(.seal(reason: "")))
    for target in ["b", "d"] as [NodeID] {
      #expect(try !step(.feed("b", process: process, target: target)))
    }
    #expect(try step(.feed("b", process: process, target: "c")))
    let fed = try shard
    #expect(fed.leader.node == "b" && fed.leader.leaseEpoch.index == machine.snapshot.applied)
    #expect(fed.record.stage == .revoked(to: "c"))
  }

  @Test("A table that names no kind is refused on nodes that disagree")
  mutating func mixed() throws {
    try machine.apply(.upsertNode("e"))
    let request = CreateTableRequest(name: "mixed", database: 2)
    let creation = Command.createTable(request, placements: [[.leader("a"), .follower("e")]])
    #expect(machine.words(refusing: creation).contains("different kinds of leadership"))
  }

  @Test("Commands that change placements directly are refused")
  mutating func direct() throws {
    for command: Command in [
      .transferLeadership(key, to: "b"), .updatePlacement(key, to: [.leader("b")]),
      .splitShard(key),
    ] {
      #expect(machine.refusal(of: command) == Refusals.otherLeadership((key, .granted)))
    }
  }

  @Test(
    "A sealed shard keeps its last leader, has no lease, and goes to the reporting process only")
  mutating func failover() throws {
    let outdated = ShardStep(.seal(reason: ""), of: key, at: try shard.record.revision)
    let process = try #require(machine.snapshot.hostProcess(of: "b"))
    #expect(try !step(.grant("b", process: process, alone: false)))
    #expect(try step(.seal(reason: "")))
    #expect(try machine.snapshot.currentLease(of: .key(key)) == nil && shard.leader.node == "a")
    try machine.apply(CommandBatch(Command.host("b", agent: 2)))
    #expect(try !step(.grant("b", process: process, alone: false)))
    #expect(try step(.grant("c", process: process, alone: false)))
    let lease = try machine.snapshot.currentLease(of: .key(key))
    #expect(lease?.leader == "c" && lease?.epoch.index == machine.snapshot.applied)
    #expect(try !machine.apply(.advanceShard(outdated)).hasChanges)
  }

  @Test("A voter with another disk still counts, cannot lead, and its new disk is a learner")
  mutating func lostDisk() throws {
    try machine.apply(CommandBatch(Command.host("b", agent: 2, disk: 2)))
    #expect(try shard.voters.count == 3 && shard.learners.map(\.node) == ["b"])
    #expect(try step(.seal(reason: "")))
    let process = try #require(machine.snapshot.hostProcess(of: "b"))
    #expect(try !step(.grant("b", process: process, alone: false)))
  }

  @Test(
    "A new voter is a learner first, and the one that leaves stays until the change is complete")
  mutating func voters() throws {
    let wanted: [ShardPlacement] = [.leader("a"), .follower("b"), .follower("d")]
    try machine.apply(.changeShard(key, to: .placements(wanted)))
    #expect(try step(.beginVoters(shard.present.filter { $0.node != "c" })))
    #expect(try shard.voters.map(\.node) == ["a", "b", "c"] && shard.learners.map(\.node) == ["d"])
    #expect(machine.words(refusing: .changeShard(key, to: .leader("b"))).hasPrefix("ZA015"))
    #expect(try step(.commitVoters))
    #expect(try shard.present.map(\.node) == ["a", "b", "d"] && !shard.record.isBusy)
  }

  @Test("Dropping a table removes the records beside its shards")
  mutating func drop() throws {
    #expect(try step(.seal(reason: "")))
    try machine.apply(.dropTable(.orders))
    #expect(ShardLeadership.count(in: machine.snapshot) == 0)
  }

  @Test("Of two reservations that do not know each other, the second is refused")
  mutating func stops() throws {
    try machine.apply(.reserveStop(["a"], for: .seconds(9)))
    #expect(machine.words(refusing: .reserveStop(["b"], for: .seconds(9))).hasPrefix("ZA017"))
    try machine.apply(CommandBatch(Command.host("a", agent: 2)))
    #expect(machine.snapshot.stoppingNodes().isEmpty)
  }

  @Test("A restore keeps the epochs, and is confirmed only once every shard is sealed")
  mutating func restore() throws {
    let (before, now) = (try shard.shard, WallTime(nanosecondsSince1970: 1_800_000_000_000_000_000))
    machine.state = ClusterState(try machine.snapshot.refounded(at: now, savedAt: nil))
    #expect(try shard.shard == before && machine.snapshot.awaitsConfirmation)
    #expect(try !step(.seal(reason: "")))
    #expect(machine.words(refusing: .confirmRestore).hasPrefix("ZA018"))
    #expect(try step(.recover(holders: ["b", "d"])))
    try machine.apply(.confirmRestore)
    #expect(try !machine.snapshot.awaitsConfirmation && shard.learners.map(\.node) == ["d"])
  }

  @Test("With reported leadership the highest term counts")
  mutating func reported() throws {
    try machine.apply(.dropTable(.orders), .hostedTable(.reported))
    #expect(try step(.elected("d", voters: ["b", "d"], term: 5)))
    #expect(try !step(.elected("b", voters: ["b", "d"], term: 5)))
    #expect(try !step(.elected("a", voters: ["a"], term: 4)))
    #expect(try shard.leader.node == "d" && shard.present.map(\.node) == ["b", "d"])
  }
}

extension Command {
  /// Registers a node with a host.
  static func host(_ node: NodeID, agent: AgentID = 1, disk: DiskID = 1) -> [Command] {
    [
      .registerNode(node, rpcEndpoint: "\(node):1", agent: agent, timeToLive: .seconds(9)),
      .registerHost(HostIdentity(node: node, agent: agent, disk: disk, leadership: .granted)),
    ]
  }

  /// `orders`, with one shard on a, b and c.
  static func hostedTable(_ leadership: LeadershipKind? = nil) -> Command {
    .createTable(
      CreateTableRequest(name: "orders", database: 2, id: 16_384, leadership: leadership),
      placements: [[.leader("a"), .follower("b"), .follower("c")]])
  }
}

extension CommandRow {
  /// These have random runs of their own: `CommandGenerator.hostedRun`.
  static let hosted: [CommandRow] = [
    unused.step(.seal(reason: "late"), "seal \(key): late")
      .step(
        .grant("a", process: 4, alone: true),
        "grant \(key) to a as the only voter, registered at 4", "a"
      )
      .step(.revoke(for: "a", returns: true), "revoke the grant of \(key), for a", "a")
      .step(
        .beginVoters([ShardReplica(node: "a", placing: 4)]),
        "begin to change the voters of \(key) to a#4", "a"
      )
      .step(.suspect("a"), "distrust the copy of \(key) on a", "a")
      .step(.renew("a"), "refill the copy of \(key) on a", "a")
      .step(.reopen(doubtful: ["a"]), "count the doubtful copies of \(key) on a as empty", "a")
      .step(
        .regroup("a", process: 4, voters: ["a"], floor: ReplicaPosition(epoch: 4, offset: 8)),
        "grant \(key) to a at 4:8, with the voters a", "a"
      )
      .step(.settle, "trust the voters of \(key)")
      .step(.dropLearners, "remove the learners that \(key) does not need")
      .step(.feed("a", process: 4, target: "b"), "have a feed \(key) to b", #"a","b"#)
      .step(.include("a"), "include the newer copy of \(key) on a in the election", "a")
      .step(.commitVoters, "complete the change of voters of \(key)")
      .step(.divide(at: ReplicaPosition(epoch: 4, offset: 8)), "divide \(key) at position 4:8")
      .step(.finishSplit, "complete the split that made \(key)")
      .step(.aim(at: "a", returns: false), "prepare the hand-over of \(key) to a", "a")
      .step(.cancel(reason: "late"), "give up the change of \(key): late")
      .step(
        .elected("a", voters: ["a"], term: 3), "\(key) has elected a in term 3, with the voters a",
        "a"
      )
      .step(.recover(holders: ["b"]), "seal \(key) after a restore, held by b", "b"),
    unused.change(.split(at: [1]), "a split at 0x01", #","at":"01""#).change(
      .survivor, "the best survivor"
    )
    .change(.split(at: nil), "a split in the middle").change(
      .leader("a"), "leader a", #","to":"a""#
    )
    .sample(
      .changeShard(key, to: .placements([.leader("a", of: 7)]), expecting: [.leader("b", of: 7)]),
      "change \(key) to replicas a:leader, expecting [b leader]",
      #"{"kind":"changeShard","shard":"\#(key)","goal":"replicas a:leader","#
        + #""to":["a:leader"],"expecting":["b:leader"]}"#),
    unused.sample(
      .registerHost(HostIdentity(node: "a", agent: 2, disk: 3, leadership: .granted)),
      "register the host of node a, agent 2, disk 3, granted leadership",
      #"{"kind":"registerHost","node":"a","agent":2,"disk":3,"leadership":"granted"}"#
    ).sample(
      .registerHost(hostWithTraits),
      "register the host of node b, agent 4, disk 5, reported leadership",
      #"{"kind":"registerHost","node":"b","agent":4,"disk":5,"leadership":"reported"}"#),
    unused.sample(
      .reserveStop(["a"], for: .seconds(9), beside: ["b"]), "reserve a stop of 9s for a",
      #"{"kind":"reserveStop","nodes":["a"],"for":"9s","beside":["b"]}"#),
    unused.sample(.confirmRestore, "confirm the restore", #"{"kind":"confirmRestore"}"#),
  ]

  private static var hostWithTraits: HostIdentity {
    var host = HostIdentity(node: "b", agent: 4, disk: 5, leadership: .reported)
    host.traits = HostTraits(hasInventory: true, splits: true)
    return host
  }

  static let unused = CommandRow(weight: 0) { _ in .confirmRestore }

  private func step(_ action: ShardStep.Action, _ words: String, _ node: String? = nil) -> Self {
    let name = "\(action)".prefix { $0 != "(" }
    let leader = ["grant", "elected", "regroup", "feed"].contains(name) ? #","leader":"a""# : ""
    return sample(
      .advanceShard(ShardStep(action, of: Self.key, at: 9)), words,
      #"{"kind":"advanceShard","shard":"\#(Self.key)","step":"\#(words)","#
        + #""nodes":[\#(node.map { "\"\($0)\"" } ?? "")],"expecting":9,"#
        + #""action":"\#(name)"\#(leader)}"#)
  }

  private func change(_ goal: ShardGoal, _ words: String, _ more: String = "") -> Self {
    sample(
      .changeShard(Self.key, to: goal), "change \(Self.key) to \(words)",
      #"{"kind":"changeShard","shard":"\#(Self.key)","goal":"\#(words)"\#(more)}"#)
  }
}
