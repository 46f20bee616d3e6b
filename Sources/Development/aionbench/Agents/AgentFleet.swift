import AionModel
import AionRPC

/// The agents of many nodes. Each has its own connections.
struct AgentFleet {
  private struct Member {
    var plane: RemoteControlPlane
    var agent: NodeAgent
  }

  private let members: [Member]

  /// The number of agents that start or stop at the same time.
  private static let atOnce = 32

  /// Registers this number of nodes, whose agents then send heartbeats.
  ///
  /// The starts are spread over the time between two heartbeats, so that the heartbeats are spread
  /// as evenly as those of nodes that have run for long.
  static func start(
    _ count: Int, at addresses: [Address], timeToLive: Duration
  ) async throws -> AgentFleet {
    let start = ContinuousClock.now
    return AgentFleet(
      members: try await inTurns(0..<count) { number in
        try await Task.sleep(until: start + timeToLive / 3 * number / count)
        let turn = number % addresses.count
        let plane = RemoteControlPlane(
          RemoteConfiguration(
            addresses: Array(addresses[turn...] + addresses[..<turn]), name: "node-\(number)",
            seed: UInt64(number)))
        var configuration = NodeAgent.Configuration(
          node: try NodeID("node-\(number)"), rpcEndpoint: "127.0.0.1:1")
        configuration.timeToLive = timeToLive
        return Member(plane: plane, agent: try await NodeAgent.start(configuration, on: plane))
      })
  }

  /// - Throws: If a node may have been marked down, because its heartbeats did not arrive in time.
  func checkLive() throws {
    let doubtful = members.filter { !$0.agent.isLive }
    guard let first = doubtful.first else { return }
    let reason = first.agent.status.lastFailure?.message ?? "no reason is known"
    throw BenchmarkFailure("\(doubtful.count) nodes are not live for sure: \(reason)")
  }

  /// Signs all agents off, so that they leave no work for the leader.
  func stop() async {
    _ = try? await Self.inTurns(members) { member in
      await member.agent.stop(.goodbye)
      await member.plane.close()
    }
  }

  /// Processes all parts, some at the same time.
  private static func inTurns<Part: Sendable, Made: Sendable>(
    _ parts: some Collection<Part>, _ work: @escaping @Sendable (Part) async throws -> Made
  ) async throws -> [Made] {
    var rest = parts.makeIterator()
    return try await withThrowingTaskGroup(of: Made.self) { group in
      var made: [Made] = []
      func begin() {
        if let next = rest.next() { group.addTask { try await work(next) } }
      }
      for _ in 0..<atOnce { begin() }
      while let one = try await group.next() {
        made.append(one)
        begin()
      }
      return made
    }
  }
}
