import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation

/// Runs the shipped `Supervisor` in virtual time, as `SupervisorRuntime` does in a server.
final class SimulatedLeader {
  typealias Reply = (Result<Supervisor.Answer, ClusterError>) -> Void

  /// What it needs of its world.
  struct Surroundings {
    let clock: () -> Supervisor.Instant
    let after: (Span, @escaping () -> Void) -> Void
    /// The time that a job takes, or a half of the confirmation of the leadership.
    let delay: () -> Span
    let propose: (CommandBatch, @escaping (BatchOutcome) -> Void) -> Void
    /// Must end with `Supervisor.Input.passesEnded`.
    let runPasses: () -> Void
    let record: (Supervisor.Event) -> Void
    var wallTime: () -> WallTime? = { nil }
  }

  private(set) var supervisor: Supervisor
  /// The last state that this leader has applied.
  var state: ClusterSnapshot
  /// It commits and confirms nothing more. It does not know that, and answers until it ends.
  var isDeposed = false
  private var hasEnded = false
  private let world: Surroundings
  private var clients: [Supervisor.RequestID: Reply] = [:]
  private var lastRequest: Supervisor.RequestID = 0
  private var alarm: Supervisor.Instant?

  init(
    _ settings: Supervisor.Settings, seed: UInt64, state: ClusterSnapshot, in world: Surroundings
  ) {
    supervisor = Supervisor(settings, seed: seed, from: world.clock())
    self.state = state
    self.world = world
    step(.newState)
  }

  /// The observations at this moment.
  func look() -> ClusterWatch {
    step(.look)
    return supervisor.watch
  }

  /// - Parameter fail: Called if the queue or the elector's timers have overlooked a shard.
  func beginRound(over databases: [DatabaseID], fail: (String) -> Void) -> MaintenanceRound {
    let watch = look()
    let round = MaintenanceRound(by: watch, in: state)
    for key in round.missed { fail("the patrol has found \(key)") }
    for plan in databases.flatMap({ round.overlookedPlans(in: $0, by: watch, state) }) {
      fail("the queue lacks \(plan)")
    }
    for step in watch.elector.oversleepingShards(at: world.clock()) {
      fail("nothing wakes \(step)")
    }
    return round
  }

  /// Ends the round if it has no more.
  func nextPass(of round: inout MaintenanceRound) -> MaintenancePass? {
    if let pass = round.nextPass(after: { (look(), state) }) { return pass }
    step(.passesEnded(round, failure: nil))
    return nil
  }

  func ask(_ request: Supervisor.Request, reply: @escaping Reply) {
    let arrival = Supervisor.Arrival(at: world.clock(), in: state)
    lastRequest.rawValue += 1
    let id = lastRequest
    clients[id] = reply
    // A majority confirms the leadership, and its answers take time. The leader may be deposed
    // by then.
    world.after(world.delay()) { [self] in
      guard !isDeposed else { return }
      world.after(world.delay()) { [self] in step(.request(id, request, arrival)) }
    }
  }

  func step(_ input: Supervisor.Input) {
    guard !hasEnded else { return }
    let output = supervisor.step(input, in: state, at: world.clock(), wallTime: world.wallTime())
    setAlarm(to: output.wake)
    for (id, batch) in output.proposals where !isDeposed {
      world.propose(batch) { [self] in step(.outcome(id, $0)) }
    }
    for job in output.jobs { world.after(world.delay()) { [self] in step(job.run()) } }
    if output.wantsPasses {
      world.after(.milliseconds(1)) { [self] in if !isDeposed { world.runPasses() } }
    }
    for event in output.events { world.record(event) }
    for (id, answer) in output.answers { clients.removeValue(forKey: id)?(answer) }
  }

  /// It learns that it leads no more.
  func end() {
    isDeposed = true
    hasEnded = true
    for (_, reply) in exchange(&clients, with: [:]).sorted(by: { $0.key < $1.key }) {
      reply(.failure(.notLeader(leader: nil, address: nil)))
    }
  }

  private func setAlarm(to time: Supervisor.Instant) {
    guard alarm.map({ time < $0 }) ?? true else { return }
    alarm = time
    let wait = max(0, Int((time - world.clock()) / .microseconds(1)))
    world.after(.microseconds(wait + 20)) { [self] in
      guard alarm == time else { return }
      alarm = nil
      step(.tick)
    }
  }
}

extension BatchOutcome {
  /// The outcomes of the plans that shared this entry.
  func outcomes(of changes: [ShardChange], in step: MaintenancePass.Step) -> [ShardChangeOutcome] {
    let refusal: String? = if case .failure(let error) = self { error.message } else { nil }
    return changes.map {
      ShardChangeOutcome(step: step, change: $0, isApplied: refusal == nil, status: refusal ?? "")
    }
  }
}
