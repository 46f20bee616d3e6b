import AionCatalog
import AionLeadership
import AionModel
import AionPlacement

/// Drives a `Supervisor` as a server does, in one thread. Its clock advances by the leader's work,
/// and leaps when there is none.
package final class PlayedLeader {
  package struct Figures {
    /// Of the supervisor, its jobs and passes, the answers, and the state machine.
    package var work = Duration.zero
    /// The longest time from the arrival of a heartbeat until it was taken.
    package var longest = Duration.zero
    package var assignments = 0
    /// By the leader's clock, with all waiting.
    package var elapsed = Duration.zero
    /// As `ClusterWatch.work`.
    package var read = 0
    package var judged = 0
  }

  private typealias Reply = Result<Supervisor.Answer, ClusterError>

  let cluster: PlayedCluster
  var state: ClusterState
  var hosts: [PlayedHost]
  var figures = Figures()
  private let processorTime: () -> Duration
  /// Passes run beside the other work, and go on when their time has passed.
  private var nextOfRound: (time: Supervisor.Instant, chore: () -> Void)?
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

  /// - Parameter processorTime: If it stands still, each run is the same.
  package init(_ cluster: PlayedCluster, processorTime: @escaping () -> Duration) {
    self.processorTime = processorTime
    self.cluster = cluster
    state = cluster.state
    hosts = cluster.hosts
    var settings = Supervisor.Settings(cluster.rules)
    settings.tenure.cluster = PlayedCluster.identity
    supervisor = Supervisor(settings, seed: 0, from: now)
    wake = now
    for place in hosts.indices { queueRequests(of: place) }
  }

  func run(until isOver: () -> Bool) throws {
    var last = (entry: state.snapshot.applied, time: now)
    while !isOver() {
      if last.entry != state.snapshot.applied { last = (state.snapshot.applied, now) }
      guard now - last.time < .seconds(120) else { throw PlayFailure(standstill) }
      if let wronglyExpired { throw PlayFailure("\(wronglyExpired) runs, and has expired") }
      if chores.isEmpty { now = max(now, min(wake, nextOfRound?.time ?? wake)) }
      if let next = nextOfRound, next.time <= now {
        nextOfRound = nil
        chores.append(next.chore)
      }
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

  func queueRequests(of place: Int) {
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
    step(.request(lastRequest, request, .init(at: now, in: state.snapshot)))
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
    if output.wantsPasses { chores.append { [unowned self] in beginRound() } }
  }

  private func beginRound() {
    step(.look)
    beside(
      { MaintenanceRound(by: supervisor.watch, in: state.snapshot) },
      then: { [unowned self] in beginPass(of: $0) })
  }

  private func beginPass(of round: MaintenanceRound) {
    var round = round
    step(.look)
    beside(
      { round.nextPass { (supervisor.watch, state.snapshot) } },
      then: { [unowned self] pass in
        guard let pass else { return step(.passesEnded(round, failure: nil)) }
        proceed(pass, of: round)
      })
  }

  private func proceed(_ pass: MaintenancePass, of round: MaintenanceRound) {
    var (pass, round) = (pass, round)
    guard let kind = pass.nextStep() else {
      step(.passEnded(pass))
      round.end(pass)
      return beginPass(of: round)
    }
    beside(
      { pass.plans(for: kind, in: pass.topology(in: state.snapshot)).changes },
      then: { [unowned self] in
        carryOut($0[...], of: kind, pass, round)
      })
  }

  /// In entries of a server's size.
  private func carryOut(
    _ plans: ArraySlice<ShardChange>, of kind: MaintenancePass.Step, _ pass: MaintenancePass,
    _ round: MaintenanceRound
  ) {
    guard !plans.isEmpty else { return proceed(pass, of: round) }
    var pass = pass
    let changes = Array(plans.prefix(256))
    let commands = changes.map {
      state.snapshot.command(placing: $0.shard, on: $0.placements, expecting: $0.expected)
    }
    if case .success = apply(CommandBatch(commands)) {
      pass.note(changes)
      let outcomes = changes.map {
        ShardChangeOutcome(step: kind, change: $0, isApplied: true, status: "")
      }
      step(.planned(outcomes, by: pass))
    }
    nextOfRound = (now, { [unowned self] in carryOut(plans.dropFirst(256), of: kind, pass, round) })
  }

  private func beside<Value>(_ work: () -> Value, then next: @escaping (Value) -> Void) {
    let before = figures.work
    let value = timed(isExclusive: false, work)
    nextOfRound = (now + (figures.work - before), { next(value) })
  }

  /// - Parameter isExclusive: Whether heartbeats wait for it.
  private func timed<Value>(isExclusive: Bool, _ work: () -> Value) -> Value {
    let start = processorTime()
    let value = work()
    let time = processorTime() - start
    figures.work += time
    // Other work runs beside the heartbeats, so it must not make them late.
    if isExclusive { now += time }
    return value
  }
}
