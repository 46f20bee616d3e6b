import AionCatalog
import AionLeadership
import AionModel
import AionPlacement

/// One leadership of the control plane.
final class PlaneLeader {
  var watch: ClusterWatch
  let drift: Int
  /// The entries that are not committed yet, in order.
  var proposed: [(batch: CommandBatch, done: (Bool) -> Void)] = []
  /// The requests that wait for news.
  var held: [(request: HostRequest, answer: () -> Void)] = []
  var isStepping = false
  var isPlanning = false

  init(_ watch: ClusterWatch, drift: Int) { (self.watch, self.drift) = (watch, drift) }
}

extension LeadershipWorld {
  @discardableResult
  func apply(_ batch: CommandBatch) -> BatchOutcome {
    let before = state.snapshot.digest
    let outcome = state.apply(batch, at: state.snapshot.applied.next)
    guard state.snapshot.digest != before else { return outcome }
    for command in batch.commands {
      var kind = command.kind
      if case .advanceShard(let step) = command {
        kind = "step " + "\(step.action)".prefix { $0 != "(" }
      }
      note(kind, "\(state.snapshot.applied): \(command)")
      guard case .advanceShard(let step) = command else { continue }
      checkVoters(of: step.shard)
      strike(step.shard)
    }
    return outcome
  }

  /// Ends the leadership. Some of its last entries are committed all the same.
  func depose() {
    guard let old = leader.take() else { return }
    for entry in old.proposed.prefix(random.below(old.proposed.count + 1)) { apply(entry.batch) }
    old.proposed = []
  }

  func electLeader() {
    guard leader == nil else { return }
    var rules = MaintenanceRules()
    rules.policy.replicationFactor = scenario.voters
    rules.options.repair.repairMode = .learnerFirst
    rules.options.repair.replaceDownVoters = true
    (rules.replaceAfter, rules.settlingTime) = (.seconds(2), .milliseconds(500))
    let drift = drift()
    term += 1
    let new = PlaneLeader(
      ClusterWatch(rules, from: instant(drift: drift), longestLook: .milliseconds(400), term: term),
      drift: drift)
    state.advance(to: state.snapshot.applied.next)
    leader = new
    var looks = 0
    every(.milliseconds(101)) { [self] in
      guard leader === new else { return false }
      looks += 1
      look(as: new, plans: looks.isMultiple(of: 10))
      return true
    }
  }

  /// Does nothing without a leader.
  func propose(_ batch: CommandBatch, done: @escaping (Bool) -> Void = { _ in }) {
    guard let proposer = leader else { return }
    proposer.proposed.append((batch, done))
    after(delay()) { [self] in
      guard leader === proposer else { return }
      let entry = proposer.proposed.removeFirst()
      entry.done((try? apply(entry.batch).get()) != nil)
      step(as: proposer)
    }
  }

  private func look(as leader: PlaneLeader, plans: Bool) {
    let time = instant(drift: leader.drift)
    leader.watch.look(at: state.snapshot, now: time)
    for silent in leader.watch.takeSilent(at: time) {
      propose(CommandBatch(.expireNode(silent.node, registration: silent.registration)))
    }
    for command in leader.watch.takeLostRegistrations() { propose(CommandBatch(command)) }
    step(as: leader)
    if leader.watch.takePassDue() || plans { plan(as: leader) }
  }

  /// Answers the requests that have news, and proposes the next steps of all shards.
  private func step(as leader: PlaneLeader) {
    let time = instant(drift: leader.drift)
    leader.watch.elector.follow(state.snapshot, at: time)
    if !leader.isStepping, case let commands = leader.watch.elector.takeCommands(at: time),
      !commands.isEmpty
    {
      leader.isStepping = true
      propose(CommandBatch(commands)) { _ in leader.isStepping = false }
    }
    let woken = leader.watch.elector.takeWoken()
    for held in leader.held where woken.contains(held.request.node) { held.answer() }
  }

  private func plan(as leader: PlaneLeader) {
    guard !leader.isPlanning else { return }
    let snapshot = state.snapshot
    var pass = leader.watch.pass(over: .default, in: snapshot)
    pass.dropsLearners = isHealing
    while let step = pass.nextStep() {
      let changes = pass.plans(for: step, in: Topology(of: .default, in: snapshot)).changes
      guard !changes.isEmpty else { continue }
      let commands = changes.map {
        snapshot.command(placing: $0.shard, on: $0.placements, expecting: $0.expected)
      }
      leader.isPlanning = true
      return propose(CommandBatch(commands)) { [self, pass] isApplied in
        leader.isPlanning = false
        if isApplied { leader.watch.note(changes, by: pass, in: state.snapshot) }
      }
    }
  }

  /// - Parameter reply: nil is an error.
  func serve(_ request: HostRequest, reply: @escaping (HostAnswer?) -> Void) {
    guard let server = leader else { return reply(nil) }
    let arrival = (time: instant(drift: server.drift), state: state.snapshot)
    func respond() {
      guard leader === server else { return reply(nil) }
      let time = instant(drift: server.drift)
      switch try? server.watch.respond(to: request, arrival: arrival, in: state.snapshot, now: time)
      {
      case .admitted(let heartbeat): hold(request, heartbeat, as: server, reply: reply)
      case .propose(let batch): propose(batch) { _ in respond() }
      case .retry, nil: reply(nil)
      }
    }
    // The confirmation that it still leads.
    after(delay(), respond)
  }

  private func hold(
    _ request: HostRequest, _ heartbeat: HeartbeatAnswer, as server: PlaneLeader,
    reply: @escaping (HostAnswer?) -> Void
  ) {
    var isOpen = true
    // A leader that was deposed meanwhile answers all the same.
    let answer = {
      guard exchange(&isOpen, with: false) else { return }
      server.held.removeAll { $0.request == request }
      reply(server.watch.elector.answer(to: request, with: heartbeat))
    }
    if request.waits, !server.watch.elector.hasNews(for: request) {
      server.held.append((request, answer))
      after(.microseconds(Int(request.longestWait / .microseconds(1))), answer)
    } else {
      answer()
    }
    step(as: server)
  }

  func serve(_ heartbeat: Heartbeat, reply: @escaping (HeartbeatAnswer, ClusterSnapshot) -> Void) {
    guard let server = leader else { return }
    let arrival = (time: instant(drift: server.drift), state: state.snapshot)
    switch server.watch.respond(to: heartbeat, arrival: arrival, in: state.snapshot) {
    case .answer(let answer): reply(answer, state.snapshot)
    case .propose(let command):
      propose(CommandBatch(command)) { [self] _ in serve(heartbeat, reply: reply) }
    case .retry: break
    }
  }
}
