import AionCatalog
import AionLeadership
import AionModel
import AionPlacement

extension LeadershipWorld {
  @discardableResult
  func apply(_ batch: CommandBatch) -> BatchOutcome {
    let before = state.snapshot
    let outcome = state.apply(batch, at: state.snapshot.applied.next)
    leader?.state = state.snapshot
    lastEntry = now
    guard state.snapshot.digest != before.digest else {
      note("entry without effect", "\(batch): \(outcome)")
      return outcome
    }
    if scenario.leadership == .reported { noteFounders() }
    checkAssignmentVersions(after: before)
    if !backups.isEmpty, !isPutBack, random.happens(.percent(10)) {
      backups.append((state.snapshot, cluster))
    }
    for command in batch.commands {
      var kind = command.kind
      if case .advanceShard(let step) = command {
        kind = "step " + "\(step.action)".prefix { $0 != "(" }
      }
      if case .reconcile(let step) = command {
        kind = "step " + "\(step.action)".prefix { $0 != "(" }
      }
      if case .dropTable(let table) = command { excused.insert(table) }
      if case .removeNode(let node) = command { disks[node]?.wasRemoved = true }
      // A new table with the id of a kept one purges that.
      if case .createTable(let request, _) = command, let id = request.id,
        case let table = TableKey(database: request.database, relation: id),
        before.kept(.table(table)) != nil
      {
        excused.insert(table)
      }
      note(kind, "\(state.snapshot.applied): \(command)")
      if case .confirmRestore = command { checkLateCopies() }
      guard case .advanceShard(let step) = command else { continue }
      check(step, after: before)
      if phase == .opening { continueOpening(after: step) } else { strike(step.shard) }
    }
    return outcome
  }

  /// Ends the leadership. Some of its last entries are committed all the same. The old leader may
  /// not learn of that for a while, and goes on answering the requests that it has confirmed.
  func depose() {
    guard let old = leader.take() else { return }
    for entry in proposed.prefix(random.below(proposed.count + 1)) { apply(entry.batch) }
    proposed = []
    old.isDeposed = true
    after(.milliseconds(random.one(of: [0, 300, 3_000])), old.end)
  }

  func electLeader() {
    guard leader == nil else { return }
    var settings = Supervisor.Settings(rules)
    settings.cluster = cluster
    settings.lookInterval = .milliseconds(100)
    let drift = drift()
    let surroundings = SimulatedLeader.Surroundings(
      clock: { [self] in instant(drift: drift) }, after: after, delay: delay, propose: propose,
      runPasses: runPass, record: { _ in })
    term += 1
    state.advance(to: state.snapshot.applied.next)
    leader = SimulatedLeader(settings, seed: term, state: state.snapshot, in: surroundings)
  }

  var rules: MaintenanceRules {
    var rules = MaintenanceRules()
    rules.policy.replicationFactor = scenario.voters
    rules.options.repair.repairMode = .learnerFirst
    rules.options.repair.replaceDownVoters = true
    rules.replaceAfter = .seconds(scenario.ailments.isEmpty ? 2 : 10)
    rules.settlingTime = .milliseconds(500)
    rules.passInterval = .seconds(1)
    if !scenario.ailments.isEmpty { rules.learnerTimeout = .seconds(30) }
    if scenario.isImpatient {
      rules.elections.replaceFailedAfter = .milliseconds(500)
      rules.elections.catchUpLag = .milliseconds(250)
      rules.elections.handOverTimeout = .seconds(1)
    }
    if scenario.fillsDisks { rules.options.replicaBalance = ReplicaBalanceOptions() }
    if scenario.isCrowded { rules.elections.workLimit = 1 }
    if !scenario.maintains, phase != .healing { rules.maintenanceOff = "maintenance" }
    return rules
  }

  /// Does nothing without a leader.
  func propose(_ batch: CommandBatch, done: @escaping (BatchOutcome) -> Void = { _ in }) {
    guard let proposer = leader else { return }
    proposed.append((batch, done))
    after(delay()) { [self] in
      guard leader === proposer else { return }
      let entry = proposed.removeFirst()
      entry.done(apply(entry.batch))
      proposer.step(.newState)
      proposer.supervisor.checkInvariants()
    }
  }

  private func runPass() {
    guard let leader else { return }
    let watch = leader.look()
    var pass = watch.pass(over: database, in: state.snapshot)
    pass.dropsLearners = phase == .healing
    if watch.databasesToMaintain(in: state.snapshot).isEmpty { pass.steps = [] }
    var copies: [NodeID: Int] = [:]
    proceed(pass, as: leader) { [self] in checkMarks(of: $0, by: watch, after: &copies) }
  }

  /// - Parameter check: Called with the plans of each entry that is applied.
  private func proceed(
    _ pass: MaintenancePass, as leader: SimulatedLeader, check: @escaping ([ShardChange]) -> Void
  ) {
    var pass = pass
    let snapshot = state.snapshot
    while let step = pass.nextStep() {
      let changes = pass.plans(for: step, in: Topology(of: database, in: snapshot)).changes
      guard !changes.isEmpty else { continue }
      let commands = changes.map {
        snapshot.command(placing: $0.shard, on: $0.placements, expecting: $0.expected)
      }
      return propose(CommandBatch(commands)) { [self] outcome in
        if case .success = outcome {
          pass.note(changes)
          check(changes)
        }
        leader.step(.planned(outcome.outcomes(of: changes, in: step), by: pass))
        proceed(pass, as: leader, check: check)
      }
    }
    leader.step(.passEnded(pass))
    leader.step(.passesEnded(failure: nil))
  }

  /// - Parameter reply: nil is an error.
  func serve(_ request: HostRequest, reply: @escaping (HostAnswer?) -> Void) {
    guard let server = leader else { return reply(nil) }
    noteListedCopies(in: request)
    server.ask(.host(request)) { [self, unowned server] result in
      guard case .success(.host(let draft)) = result else { return reply(nil) }
      if server.isDeposed { note("answer of a deposed leader", "to \(request.node)") }
      reply(draft.completed())
    }
  }

  func serve(_ heartbeat: Heartbeat, reply: @escaping (HeartbeatAnswer, ClusterSnapshot) -> Void) {
    leader?.ask(.heartbeat(heartbeat)) { [self] result in
      if case .success(.heartbeat(let answer)) = result { reply(answer, state.snapshot) }
    }
  }
}
