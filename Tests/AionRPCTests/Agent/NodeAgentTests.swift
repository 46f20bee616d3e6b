import AionModel
import AionRPC
import Synchronization
import Testing

@Suite("A node's agent over loopback", .timeLimit(.minutes(5)))
struct NodeAgentTests {
  /// - Parameter timeToLive: Short where the test waits for the next heartbeat.
  private func configuration(
    _ timeToLive: Duration = .milliseconds(300),
    progress: @escaping @Sendable () async -> NodeProgress = { NodeProgress() }
  ) -> NodeAgent.Configuration {
    var configuration = NodeAgent.Configuration(
      node: "a", rpcEndpoint: "a:1", progress: progress)
    configuration.timeToLive = timeToLive
    return configuration
  }

  private let hour = Duration.seconds(3_600)

  /// A client that repeats no heartbeat, however slow this machine is. With a time to live of an
  /// hour the timer sends none either.
  private func patientPlane(to endpoint: Endpoint) -> RemoteControlPlane {
    RemoteControlPlane(to: endpoint) { ($0.timeout, $0.attemptTimeout) = (hour, hour) }
  }

  @Test("It registers once, uses that registration from then on, and reports")
  func reports() async throws {
    let shared = SharedPlane()
    shared.tellAgents(.live(for: hour))
    let endpoint = try await shared.serve(1)
    let applied = Mutex(UInt64(0))
    let agent = try await NodeAgent.start(
      configuration(hour) {
        let position = applied.withLock { value in
          value += 1
          return value
        }
        return NodeProgress(applied: ApplyPosition(position))
      }, on: patientPlane(to: endpoint))
    #expect(agent.isLive)
    try await agent.report()
    let status = try await agent.report()
    let heard = shared.heartbeats
    #expect(heard.map(\.registration) == [nil, 7, 7])
    #expect(heard.map(\.progress.applied) == [1, 2, 3])
    #expect(Set(heard.map(\.agent)).count == 1)
    #expect(status.standing == .live(for: hour))
    #expect(status.validFor > .zero && status.validFor <= hour * 99 / 100)
    #expect(status.registration == 7 && status.isDraining)
    #expect(status.catalogVersion == 3 && status.placementEpoch == 9)
    #expect(status.heartbeats == 3 && status.failures == 0 && status.lastFailure == nil)
    await agent.stop(.silence)
    await endpoint.close()
  }

  @Test("A slow answer gives a shorter lease: the time counts from when the heartbeat was sent")
  func slowAnswer() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let agent = try await NodeAgent.start(configuration(hour), on: patientPlane(to: endpoint))
    shared.holdAnswers(true)
    async let status = agent.report()
    try await shared.untilHeard(2)
    // The heartbeat was sent before this, however late the task began.
    let heard = ContinuousClock.now
    let delay = Duration.milliseconds(50)
    while .now < heard + delay { await Task.yield() }
    shared.holdAnswers(false)
    #expect(try await status.validFor <= .milliseconds(59_400) - delay)
    await agent.stop(.silence)
    await endpoint.close()
  }

  @Test("It finds the leader through other members, and the next leader after that")
  func redirects() async throws {
    let shared = SharedPlane()
    let endpoints = try await [shared.serve(1), shared.serve(2)]
    shared.lead(2)
    let agent = try await NodeAgent.start(
      configuration(), on: RemoteControlPlane(to: endpoints[0]))
    await endpoints[1].close()
    let before = shared.heartbeats.count
    shared.lead(1)
    try await shared.untilHeard(before + 2)
    #expect(agent.isLive)
    await agent.stop(.silence)
    await endpoints[0].close()
  }

  @Test("Marked down it continues; removed or superseded it ends and reports the reason")
  func ends() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let agent = try await NodeAgent.start(
      configuration(), on: RemoteControlPlane(to: endpoint))
    shared.tellAgents(.heldDown)
    #expect(try await agent.report().standing == .heldDown)
    #expect(!agent.isLive)
    shared.tellAgents(.live(for: .seconds(60)))
    try await until { agent.isLive }
    shared.tellAgents(.superseded(rpcEndpoint: "b:1"))
    #expect(await agent.untilEnded() == .superseded(rpcEndpoint: "b:1"))
    #expect(!agent.isLive)
    #expect("\(agent.status.standing)".contains("b:1"))
    await endpoint.close()
  }

  @Test("Its goodbye is its last message; from then on it is not live")
  func goodbye() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let agent = try await NodeAgent.start(configuration(hour), on: patientPlane(to: endpoint))
    #expect(await agent.stop(.goodbye))
    #expect(!agent.isLive)
    #expect(shared.heartbeats.last?.isGoodbye == true)
    #expect(shared.heartbeats.count { $0.isGoodbye } == 1)
    #expect(await agent.untilEnded() == nil)
    await endpoint.close()
  }

  @Test("Without answers its lease expires while it goes on, and a goodbye does not arrive")
  func unanswered() async throws {
    let shared = SharedPlane()
    shared.tellAgents(.live(for: .milliseconds(300)))
    let endpoint = try await shared.serve(1)
    // A heartbeat may take a third of the time to live.
    let agent = try await NodeAgent.start(
      configuration(.seconds(1)), on: RemoteControlPlane(to: endpoint))
    shared.lead(nil)
    try await until { !agent.isLive && agent.status.lastFailure != nil }
    #expect(agent.status.failures > 0)
    // Long enough for the test to see it, however slow this machine is.
    shared.tellAgents(.live(for: hour))
    shared.lead(1)
    try await until { agent.isLive }
    shared.lead(nil)
    #expect(await !agent.stop(.goodbye))
    await endpoint.close()
  }

  @Test("An agent without references sends no more heartbeats")
  func forgotten() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    weak var kept: Engine?
    do {
      let engine = Engine()
      kept = engine
      let agent = try await NodeAgent.start(
        configuration { engine.progress }, on: RemoteControlPlane(to: endpoint))
      try await shared.untilHeard(2)
      withExtendedLifetime(agent) {}
    }
    // An agent that still sent heartbeats would retain the engine.
    try await until { kept == nil }
    await endpoint.close()
  }

  @Test("It does not start without an answer, nor with an invalid time to live")
  func refused() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let plane = RemoteControlPlane(to: endpoint) { $0.timeout = .milliseconds(100) }
    shared.lead(nil)
    await #expect(throws: ClusterError.self) {
      try await NodeAgent.start(configuration(), on: plane)
    }
    let refused = await #expect(throws: ClusterError.self) {
      try await NodeAgent.start(configuration(.zero), on: plane)
    }
    #expect(refused?.sqlState == "22023")
    #expect(refused?.message.contains("0.0 seconds") == true, "\(String(describing: refused))")
    await endpoint.close()
  }

  @Test("It stops and says goodbye although the node's engine does not report its progress")
  func hangingEngine() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let calls = Mutex(0)
    let engine = Task { await untilCancelled() }
    let agent = try await NodeAgent.start(
      configuration {
        if calls.withLock({
          $0 += 1; return $0
        }) > 1 {
          await engine.value
        }
        return NodeProgress()
      }, on: patientPlane(to: endpoint))
    try await until { calls.withLock { $0 > 1 } }
    await agent.stop(.goodbye)
    #expect(await agent.untilEnded() == nil)
    #expect(calls.withLock { $0 } == 2)
    engine.cancel()
    await endpoint.close()
  }

  @Test("A report that waits for a leader ends with the goodbye")
  func reportDuringGoodbye() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let pauses = Mutex(0)
    var remote = RemoteConfiguration(addresses: [endpoint.address], name: "test", seed: 1)
    (remote.timeout, remote.attemptTimeout) = (hour, hour)
    let plane = RemoteControlPlane(
      remote, time: { .now },
      sleep: { _ in
        pauses.withLock { $0 += 1 }
        while !Task.isCancelled, shared.heartbeats.count < 2 { await Task.yield() }
      })
    let agent = try await NodeAgent.start(configuration(hour), on: plane)
    shared.lead(nil)
    let report = Task { try await agent.report() }
    try await until { pauses.withLock { $0 > 0 } }
    shared.lead(1)
    #expect(await agent.stop(.goodbye))
    await #expect(throws: ClusterError.cancelled) { try await report.value }
    #expect(shared.heartbeats.map(\.isGoodbye) == [false, true])
    await endpoint.close()
  }

  @Test("After its goodbye it sends no report, which would register the node again")
  func reportAfterGoodbye() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let agent = try await NodeAgent.start(configuration(hour), on: patientPlane(to: endpoint))
    #expect(await agent.stop(.goodbye))
    await #expect(throws: ClusterError.closed) { try await agent.report() }
    #expect(shared.heartbeats.map(\.isGoodbye) == [false, true])
    await endpoint.close()
  }
}

private final class Engine: Sendable {
  let progress = NodeProgress()
}
