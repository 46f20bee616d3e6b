import AionCatalog
import AionLeadership
import AionModel
import AionPlacement

/// Drives a `Supervisor` as a server does, in one thread. Its clock advances by the leader's work,
/// and leaps when there is none.
final class HostsRig {
  struct Figures {
    /// Of the supervisor, its jobs and passes, the answers, and the state machine.
    var work = Duration.zero
    /// The longest time from the arrival of a heartbeat until it was taken.
    var longest = Duration.zero
    var assignments = 0
  }

  private typealias Reply = Result<Supervisor.Answer, ClusterError>

  let cluster: PlayedCluster
  var state: ClusterState
  var hosts: [PlayedHost]
  var figures = Figures()
  var runsPasses = false
  private(set) var supervisor: Supervisor
  private(set) var now = ContinuousClock.now
  private var wake: Supervisor.Instant
  /// Requests, ticks and log entries wait in one queue, as they do for the lock of a server.
  private var chores: [() throws -> Void] = []
  private var isTickQueued = false
  private var clients: [Supervisor.RequestID: (Reply) throws -> Void] = [:]
  private var lastRequest: Supervisor.RequestID = 0
  /// A node that the leader has marked down although its host runs.
  private var wronglyExpired: NodeID?

  init(_ cluster: PlayedCluster) {
    self.cluster = cluster
    state = cluster.state
    hosts = cluster.hosts
    var settings = Supervisor.Settings(cluster.rules)
    settings.cluster = PlayedCluster.identity
    supervisor = Supervisor(settings, seed: 0, from: now)
    wake = now
    for place in hosts.indices { queueRequests(of: place) }
  }

  func run(until isOver: () -> Bool) throws {
    var last = (entry: state.snapshot.applied, time: now)
    while !isOver() {
      if last.entry != state.snapshot.applied { last = (state.snapshot.applied, now) }
      guard now - last.time < .seconds(120) else { throw BenchmarkFailure(standstill) }
      if let wronglyExpired { throw BenchmarkFailure("\(wronglyExpired) runs, and has expired") }
      if chores.isEmpty { now = max(now, wake) }
      queueTickIfDue()
      for chore in exchange(&chores, with: []) { try chore() }
    }
  }

  private var standstill: String {
    let busy = state.snapshot.leadershipRecords.elements
    let first = busy.first.flatMap { supervisor.watch.elector.findings(about: $0.key, at: now) }
    return "nothing has happened for two minutes; \(busy.count) shards are busy"
      + (first?.conditions.map { "; \($0.text)" }.joined() ?? "")
  }

  private func queueTickIfDue() {
    guard wake <= now, !exchange(&isTickQueued, with: true) else { return }
    chores.append { [unowned self] in
      isTickQueued = false
      step(.tick)
    }
  }

  private func queueRequests(of place: Int) {
    for request in hosts[place].takeRequests() {
      chores.append { [unowned self, arrival = now] in
        if request.waits { figures.longest = max(figures.longest, now - arrival) }
        send(request, of: place)
      }
    }
  }

  func ask(_ request: Supervisor.Request, reply: @escaping (Result<Void, ClusterError>) -> Void) {
    begin(request) { reply($0.map { _ in }) }
  }

  @discardableResult
  func apply(_ batch: CommandBatch) -> BatchOutcome {
    let outcome = timed(isExclusive: true) { state.apply(batch, at: state.snapshot.applied.next) }
    step(.newState)
    return outcome
  }

  private func send(_ request: HostRequest, of place: Int) {
    begin(.host(request)) { [unowned self, waits = request.waits] reply in
      guard case .host(let draft) = try reply.get() else { return }
      let answer = timed(isExclusive: !draft.isLarge) { draft.completed() }
      figures.assignments += answer.assignments.count
      hosts[place].take(
        answer, waited: waits, in: state.snapshot, original: cluster.state.snapshot)
      queueRequests(of: place)
    }
  }

  private func begin(_ request: Supervisor.Request, reply: @escaping (Reply) throws -> Void) {
    lastRequest.rawValue += 1
    clients[lastRequest] = reply
    step(.request(lastRequest, request, (now, state.snapshot)))
  }

  private func step(_ input: Supervisor.Input) {
    let output = timed(isExclusive: true) { supervisor.step(input, in: state.snapshot, at: now) }
    wake = output.wake
    queueTickIfDue()
    for case .expired(let node) in output.events
    where hosts.contains(where: { $0.node == node && !$0.isDown }) { wronglyExpired = node }
    for (id, answer) in output.answers {
      if let client = clients.removeValue(forKey: id) { chores.append { try client(answer) } }
    }
    for (id, batch) in output.proposals {
      chores.append { [unowned self] in step(.outcome(id, apply(batch))) }
    }
    for job in output.jobs {
      chores.append { [unowned self] in step(timed(isExclusive: false, job.run)) }
    }
    if output.wantsPasses { chores.append { [unowned self] in runPass() } }
  }

  private func runPass() {
    defer { step(.passesEnded(failure: nil)) }
    guard runsPasses else { return }
    step(.look)
    var pass = timed(isExclusive: false) {
      supervisor.watch.pass(over: .default, in: state.snapshot)
    }
    while let kind = pass.nextStep() {
      let snapshot = state.snapshot
      let changes = timed(isExclusive: false) {
        pass.plans(for: kind, in: Topology(of: .default, in: snapshot)).changes
      }
      guard !changes.isEmpty else { continue }
      let commands = changes.map {
        snapshot.command(placing: $0.shard, on: $0.placements, expecting: $0.expected)
      }
      guard case .success = apply(CommandBatch(commands)) else { continue }
      pass.note(changes)
      let outcomes = changes.map {
        ShardChangeOutcome(step: kind, change: $0, isApplied: true, status: "")
      }
      step(.planned(outcomes, by: pass))
    }
  }

  /// - Parameter isExclusive: Whether heartbeats wait for it.
  private func timed<Value>(isExclusive: Bool, _ work: () -> Value) -> Value {
    let start = ContinuousClock.now
    let value = work()
    let time = ContinuousClock.now - start
    figures.work += time
    // Other work runs beside the heartbeats, so it must not make them late.
    if isExclusive { now += time }
    return value
  }
}
