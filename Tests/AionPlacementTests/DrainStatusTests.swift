import AionCatalog
import AionModel
import AionPlacement
import Testing

@Suite("Obstacles to a drain")
struct DrainStatusTests {
  private static let agent = AgentID(7)
  private let automatic: ShardingConfiguration

  init() throws {
    automatic = try ShardingConfiguration(
      from: [.environment(["AIONDB_SHARDING_ENABLED": "true"])])
  }

  /// Shards on a, b and c, of which a is being drained.
  ///
  /// - Parameter mute: Nodes without an agent.
  private func drains(
    nodes: [NodeID], mute: [NodeID] = [], down: [NodeID] = [],
    voters: [NodeID] = ["a", "b", "c"], learners: [NodeID] = [],
    _ configuration: ShardingConfiguration? = nil, maintains: Bool = true, needsAgents: Bool = true
  ) throws -> [DrainStatus] {
    let timeToLive = try #require(TimeToLive(.seconds(9)))
    var commands = nodes.map { node in
      !mute.contains(node)
        ? Command.registerNode(
          node, rpcEndpoint: "\(node):1", agent: Self.agent,
          timeToLive: timeToLive, renewing: nil)
        : .upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(node):1"))
    }
    commands += (0..<5 as Range<UInt32>).map { number in
      .upsertShard(.voters(voters, learners: learners, number: number))
    }
    commands += down.map { .markNode($0, live: false) }
    commands.append(.setNodeDraining("a", to: true))
    var state = ClusterState()
    _ = try state.apply(CommandBatch(commands), at: 1).get()
    var totals = ReplicationTotals(policy: ReplicaPlacementPolicy())
    totals.update(to: state.snapshot)
    return totals.drains(
      in: state.snapshot, configuration: configuration ?? automatic, maintains: maintains,
      needsAgents: needsAgents)
  }

  private func status(_ obstacle: DrainObstacle?) -> [DrainStatus] {
    [DrainStatus(node: "a", replicasLeft: 5, obstacle: obstacle)]
  }

  @Test("No obstacle if another node can take the replicas")
  func possible() throws { #expect(try drains(nodes: ["a", "b", "c", "d"]) == status(nil)) }

  @Test("No live node is without a replica of the shards")
  func noNodeLeft() throws {
    #expect(try drains(nodes: ["a", "b", "c"]) == status(.noNodeLeft(shards: 5)))
    #expect(
      try drains(nodes: ["a", "b", "c", "d"], down: ["d"]) == status(.noNodeLeft(shards: 5)))
  }

  @Test("Shards without a quorum cannot change")
  func withoutQuorum() throws {
    #expect(
      try drains(nodes: ["a", "b", "c", "d"], down: ["b", "c"])
        == status(.withoutQuorum(shards: 5)))
  }

  @Test("Automatic maintenance is off")
  func maintenanceOff() throws {
    let nodes: [NodeID] = ["a", "b", "c", "d"]
    let off = DrainObstacle.maintenanceOff(other: nil)
    #expect(try drains(nodes: nodes, ShardingConfiguration()) == status(off))
    #expect(try drains(nodes: nodes, maintains: false) == status(off))
  }

  @Test("With maintenance off, the obstacle to a manual pass is reported, too")
  func passByHand() throws {
    let nodes: [NodeID] = ["a", "b", "c", "d"]
    let waiting = DrainObstacle.maintenanceOff(other: .noAgent(shards: 5, on: "d"))
    #expect(
      try drains(nodes: nodes, mute: ["d"], learners: ["d"], maintains: false) == status(waiting))
    #expect(waiting.isManual && waiting.description.contains("--apply; that alone will not do: "))
    #expect(!DrainObstacle.noAgent(shards: 5, on: "d").isManual)
  }

  @Test("No agent reports whether a new replica has caught up, and no primary does")
  func noAgent() throws {
    let nodes: [NodeID] = ["a", "b", "c", "d", "e"]
    #expect(try drains(nodes: nodes, mute: nodes) == status(.noAgent(shards: 5, on: "d")))
    #expect(try drains(nodes: nodes, mute: ["a", "c", "d"]) == status(nil), "e can take them")
    #expect(
      try drains(nodes: nodes, mute: nodes, voters: ["b", "a", "c"], needsAgents: false)
        == status(nil))
    #expect(
      try drains(nodes: nodes, mute: nodes, needsAgents: false)
        == status(.leadsUnreported(shards: 5)), "only PostgreSQL can promote a standby")
  }

  @Test("If a learner is staged already, only its own node matters")
  func staged() throws {
    let nodes: [NodeID] = ["a", "b", "c", "d", "e"]
    #expect(try drains(nodes: Array(nodes.prefix(4)), learners: ["d"]) == status(nil))
    #expect(try drains(nodes: nodes, mute: ["a", "c", "e"], learners: ["d"]) == status(nil))
    #expect(
      try drains(nodes: nodes, mute: ["d"], learners: ["d"])
        == status(.noAgent(shards: 5, on: "d")))
    #expect(
      try drains(nodes: nodes, down: ["d", "e"], learners: ["d"])
        == status(.noNodeLeft(shards: 5)), "a learner on a node that is down takes over nothing")
  }

  @Test("The leader's node has no agent, so its learners never count as caught up")
  func muteLeader() throws {
    let nodes: [NodeID] = ["a", "b", "c", "d"]
    #expect(
      try drains(nodes: nodes, mute: ["b"], voters: ["b", "a", "c"])
        == status(.noAgent(shards: 5, on: "b")))
    #expect(try drains(nodes: nodes, mute: ["b"]) == status(nil), "a leads, and will not for long")
  }

  @Test("A learner moves without an agent, and a surplus voter is removed without one")
  func withoutWaiting() throws {
    let nodes: [NodeID] = ["a", "b", "c", "d", "e"]
    let others: [NodeID] = ["b", "c", "d"]
    #expect(try drains(nodes: nodes, mute: nodes, voters: others, learners: ["a"]) == status(nil))
    #expect(
      try drains(nodes: Array(nodes.prefix(4)), voters: others, learners: ["a"])
        == status(.noNodeLeft(shards: 5)))
    #expect(
      try drains(nodes: Array(nodes.prefix(4)), mute: nodes, voters: ["a"] + others)
        == status(nil))
  }

  @Test("A draining node without replicas is not listed")
  func done() throws {
    var state = ClusterState()
    _ = try state.apply(
      CommandBatch([
        .upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "a:1")), .setNodeDraining("a", to: true),
      ]), at: 1
    ).get()
    var totals = ReplicationTotals(policy: ReplicaPlacementPolicy())
    totals.update(to: state.snapshot)
    #expect(
      totals.drains(in: state.snapshot, configuration: automatic, maintains: true).isEmpty)
  }
}
