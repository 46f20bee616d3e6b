import AionCatalog
import AionModel
import AionPlacement
import Testing

/// A catalog, the watch of its leader, and agents that a test plays. The test advances the time.
final class WatchedCluster {
  private struct Agent {
    var id: AgentID
    var registration: PlacementEpoch?
    var progress: NodeProgress
  }

  let plane = InMemoryControlPlane()
  var watch: ClusterWatch
  private let rules: MaintenanceRules
  /// Nothing depends on when it is.
  private var now = ContinuousClock.now
  private var agents: [NodeID: Agent] = [:]
  private var lastAgent: UInt64 = 0

  init(_ configure: (inout MaintenanceRules) -> Void = { _ in }) {
    var rules = ShardingConfiguration().rules
    configure(&rules)
    self.rules = rules
    watch = ClusterWatch(rules, from: now, longestLook: .seconds(1))
  }

  var state: ClusterSnapshot { plane.snapshot() }

  static func key(_ number: UInt32) -> ShardKey { ShardDescriptor.voters([], number: number).key }

  /// The same position in the own logs of the first 16 shards.
  static func at(_ position: UInt64) -> NodeProgress {
    NodeProgress(
      shards: Dictionary(uniqueKeysWithValues: (0..<16).map { (key($0), ApplyPosition(position)) }))
  }

  /// Places shards with the same voters, the leader first.
  func place(_ voters: [NodeID], learners: [NodeID] = [], _ numbers: Range<UInt32> = 0..<1) throws {
    for number in numbers {
      try apply(.upsertShard(.voters(voters, learners: learners, number: number)))
    }
  }

  func apply(_ command: Command) throws { _ = try plane.log.propose(CommandBatch(command)) }

  /// Starts a new process of each node.
  func start(_ nodes: NodeID..., with progress: NodeProgress = NodeProgress()) throws {
    for node in nodes {
      lastAgent += 1
      agents[node] = Agent(id: AgentID(lastAgent), progress: progress)
      try beat(node)
    }
  }

  func report(_ nodes: NodeID..., with progress: NodeProgress) throws {
    for node in nodes {
      agents[node]?.progress = progress
      try beat(node)
    }
  }

  /// Ends the process of each node with a goodbye.
  func stop(_ nodes: NodeID...) throws {
    for node in nodes {
      try beat(node) { $0.isGoodbye = true }
      agents[node] = nil
    }
  }

  /// Ends the process of a node without a word.
  func crash(_ node: NodeID) { agents[node] = nil }

  @discardableResult
  func beat(_ node: NodeID, _ change: (inout Heartbeat) -> Void = { _ in }) throws -> NodeStanding {
    let agent = try #require(agents[node])
    var heartbeat = Heartbeat(
      node: node, rpcEndpoint: "\(node):1", agent: agent.id,
      timeToLive: try #require(TimeToLive(.seconds(10))), registration: agent.registration,
      progress: agent.progress)
    change(&heartbeat)
    now += .milliseconds(1)
    let arrival = (time: now, state: state)
    while true {
      switch watch.respond(to: heartbeat, arrival: arrival, in: state) {
      case .answer(let answer):
        agents[node]?.registration = answer.registration ?? agent.registration
        return answer.standing
      case .propose(let command): try apply(command)
      case .retry: throw ClusterError.cancelled
      }
    }
  }

  /// Time goes by, with a look and a heartbeat of each agent every second.
  func wait(_ seconds: Int) throws {
    watch.look(at: state, now: now)
    for _ in 0..<seconds {
      now += .seconds(1)
      watch.look(at: state, now: now)
      for silent in watch.takeSilent(at: now) {
        try apply(.expireNode(silent.node, registration: silent.registration))
      }
      for registration in watch.takeLostRegistrations() { try apply(registration) }
      for node in agents.keys.sorted() { try beat(node) }
    }
  }

  /// The leader does not run for a while.
  func pause(_ seconds: Int) { now += .seconds(seconds) }

  func changeLeader() { watch = ClusterWatch(rules, from: now, longestLook: .seconds(1)) }

  /// Runs a pass, and returns its plans in words.
  @discardableResult
  func maintain(_ change: (inout MaintenancePass) -> Void = { _ in }) async throws -> [String] {
    watch.look(at: state, now: now)
    var pass = watch.pass(over: .default, in: state)
    change(&pass)
    var applied: [ShardChange] = []
    try await pass.run(on: plane) { applied += $0.filter(\.isApplied).map(\.change) }
    watch.note(applied, by: pass, in: state)
    return applied.map(\.description)
  }

  /// The replicas of a shard: `a:leader b:follower`.
  func replicas(_ number: UInt32 = 0) -> String {
    (state.shard(Self.key(number))?.placements ?? []).map { "\($0.node):\($0.role)" }
      .joined(separator: " ")
  }

  var leaders: Set<NodeID> { Set(state.shards().compactMap(\.leader?.node)) }

  var learnerCount: Int { state.shards().reduce(0) { $0 + $1.learners.count } }

  var health: ShardHealth {
    watch.look(at: state, now: now)
    var totals = ReplicationTotals(policy: rules.policy)
    totals.update(to: state, lost: watch.lostNodes)
    var survey = ShardSurvey(of: state, by: watch)
    return survey.health(with: totals)
  }

  var problems: [String] {
    watch.look(at: state, now: now)
    var survey = ShardSurvey(of: state, by: watch)
    return survey.problems(among: Array(state.shards())).flatMap(\.problems)
  }
}

extension MaintenanceRules {
  /// Spreads by zone. The zone of a node is the first letter of its name.
  mutating func spread(_ nodes: NodeID...) {
    policy.spreadAttributes = ["zone"]
    for node in nodes {
      policy.nodeAttributes[node] = [.init(key: "zone", value: String(node.name.prefix(1)))]
    }
  }
}
