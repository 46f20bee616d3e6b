import AionModel
import Synchronization

/// The heartbeats of one agent.
final class AgentPulse: Sendable {
  /// The progress of the node, and the number of the newest report before it was asked for.
  private typealias Sample = (progress: NodeProgress, askedAfter: UInt64)

  private struct State {
    var lease = AgentLease()
    var counter = ReportCounter()
    var generator: SplitMix64
    var heartbeats = 0
    var failures = 0
    var lastFailure: ClusterError?
    var isStopping = false
    /// The reports that are being sent.
    var reports: Set<Task<ClusterError?, Never>> = []
    /// The pause between two heartbeats, and the wait for the node's progress after it.
    var pause: Task<Sample?, Never>?
  }

  private let timeToLive: TimeToLive
  private let configuration: NodeAgent.Configuration
  private let plane: RemoteControlPlane
  private let agent: AgentID
  private let state: Mutex<State>

  init(
    _ configuration: NodeAgent.Configuration, _ timeToLive: TimeToLive, _ plane: RemoteControlPlane
  ) {
    self.configuration = configuration
    self.timeToLive = timeToLive
    self.plane = plane
    agent = AgentID(.random(in: 1...UInt64.max))
    state = Mutex(State(generator: SplitMix64(seed: agent.rawValue)))
  }

  var validFor: Duration { state.withLock { $0.lease.validFor(at: .now) } }

  var status: NodeAgent.Status {
    state.withLock { state in
      NodeAgent.Status(
        standing: state.lease.standing ?? .departed, validFor: state.lease.validFor(at: .now),
        registration: state.lease.registration, isDraining: state.lease.isDraining,
        catalogVersion: state.lease.catalogVersion, placementEpoch: state.lease.placementEpoch,
        heartbeats: state.heartbeats, failures: state.failures, lastFailure: state.lastFailure)
    }
  }

  /// Sends a heartbeat at once.
  func report() async throws(ClusterError) {
    let sample = await sample()
    let report = state.withLock { state -> Task<ClusterError?, Never>? in
      guard !state.isStopping else { return nil }
      let report = Task<ClusterError?, Never> {
        do throws(ClusterError) { try await send(sample, timeout: nil) } catch { return error }
        return nil
      }
      state.reports.insert(report)
      return report
    }
    guard let report else { throw .closed }
    defer { state.withLock { _ = $0.reports.remove(report) } }
    let failure = await withTaskCancellationHandler {
      await report.value
    } onCancel: {
      report.cancel()
    }
    if let failure { throw failure }
  }

  /// Signs off. The leader needs no progress for that, and the node may be unable to report one.
  func sayGoodbye() async throws(ClusterError) {
    // A report that is repeated after the goodbye would register the node again.
    for report in state.withLock({ $0.reports }) {
      report.cancel()
      _ = await report.value
    }
    try await beat(NodeProgress(), timeout: timeToLive.duration, isGoodbye: true)
  }

  private func sample() async -> Sample {
    let newest = state.withLock { $0.counter.newest }
    return (await configuration.progress(), newest)
  }

  /// Sends a report, in several heartbeats if it has more shards than one holds.
  private func send(_ sample: Sample, timeout: Duration?) async throws(ClusterError) {
    let turns = state.withLock {
      $0.counter.turns(of: sample.progress, askedAfter: sample.askedAfter)
    }
    for (turn, progress) in turns {
      if turn != turns.first?.turn, state.withLock({ $0.isStopping }) { return }
      try await beat(progress, turn, timeout: timeout)
    }
  }

  /// Sends one heartbeat and handles the answer.
  ///
  /// - Parameter timeout: How long it may take; nil: as long as a call.
  private func beat(
    _ progress: NodeProgress, _ turn: ReportTurn = ReportTurn(), timeout: Duration?,
    isGoodbye: Bool = false
  ) async throws(ClusterError) {
    var heartbeat = Heartbeat(
      node: configuration.node, rpcEndpoint: configuration.rpcEndpoint, agent: agent,
      timeToLive: timeToLive, progress: progress, isGoodbye: isGoodbye)
    heartbeat.turn = turn
    heartbeat.attributes = configuration.attributes
    let sent = ContinuousClock.now
    heartbeat.registration = state.withLock { state in
      state.heartbeats += 1
      return state.lease.registration
    }
    do throws(ClusterError) {
      let group = timeout.map { plane.within($0) } ?? plane
      let answer = try await group.heartbeat(heartbeat)
      handle(answer, sent: sent)
    } catch {
      state.withLock { state in
        state.failures += 1
        state.lastFailure = error
      }
      throw error
    }
  }

  private func handle(_ answer: HeartbeatAnswer, sent: ContinuousClock.Instant) {
    let pause = state.withLock { state -> Task<Sample?, Never>? in
      state.lastFailure = nil
      state.lease.handle(answer, sent: sent)
      // The answer to a heartbeat from before the end must not renew the lease.
      if state.isStopping { state.lease.relinquish() }
      return answer.standing.isFinal ? state.pause : nil
    }
    pause?.cancel()
  }

  /// Goes on until the node cannot be this process any more, or it is stopped.
  ///
  /// - Returns: Why; nil when it was stopped.
  func beatOn() async -> NodeStanding? {
    while true {
      let sample = await nextSample()
      let (isStopping, standing) = state.withLock { ($0.isStopping, $0.lease.standing) }
      if Task.isCancelled || isStopping { return nil }
      if let standing, standing.isFinal { return standing }
      if let sample { try? await send(sample, timeout: interval) }
    }
  }

  /// Sends no further heartbeat; one in flight is completed.
  func stop() {
    let pause = state.withLock { state in
      state.isStopping = true
      state.lease.relinquish()
      return state.pause
    }
    pause?.cancel()
  }

  private var interval: Duration { timeToLive.duration / 3 }

  /// Waits until the next heartbeat is due: a third of the time to live after the last answered one
  /// was sent, less a random bit, so that nodes that started together spread out.
  ///
  /// - Returns: The node's progress at that time; nil if the agent ends before it is known.
  private func nextSample() async -> Sample? {
    let pause = state.withLock { state -> Task<Sample?, Never>? in
      guard !state.isStopping, state.lease.standing?.isFinal != true else { return nil }
      let permille = Int.random(in: 850...1_000, using: &state.generator)
      let time: Duration
      if state.lastFailure == nil, let answered = state.lease.answered {
        time = max(.zero, answered + interval * permille / 1_000 - .now)
      } else {
        time = interval / 10 * permille / 1_000
      }
      let pause = Task<Sample?, Never> {
        await Alarm.sleep(for: time)
        guard !Task.isCancelled else { return nil }
        return await FirstOf.wait(atMost: nil) { await self.sample() }
      }
      state.pause = pause
      return pause
    }
    guard let pause else { return nil }
    return await withTaskCancellationHandler {
      await pause.value
    } onCancel: {
      pause.cancel()
    }
  }
}
