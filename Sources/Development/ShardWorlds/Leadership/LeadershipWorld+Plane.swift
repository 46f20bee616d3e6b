import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation

extension LeadershipWorld {
  @discardableResult
  func apply(_ batch: CommandBatch) -> BatchOutcome {
    let before = state.snapshot
    let outcome = state.apply(batch, at: state.snapshot.applied.next)
    leader?.state = state.snapshot
    lastEntry = now
    noteAbsences()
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
      follow(command, after: before)
      note(kind, "\(state.snapshot.applied): \(command)")
      if case .confirmRestore = command { checkLateCopies() }
      guard case .advanceShard(let step) = command else { continue }
      check(step, after: before)
      if phase == .opening { continueOpening(after: step) } else { strike(step.shard) }
    }
    return outcome
  }

  /// Tells the judge of a command that was applied.
  private func follow(_ command: Command, after before: ClusterSnapshot) {
    var purged: TableDescriptor?
    if case .dropTable(let table) = command { purged = before.table(table) }
    // A new table with the id of a kept one purges that.
    if case .createTable(let request, _) = command, let id = request.id {
      purged = before.kept(.table(TableKey(database: request.database, relation: id)))?.table
    }
    if let purged { giveUp(purged.identity, before: state.snapshot.applied, by: .purge) }
    if case .removeNode(let node) = command { disks[node]?.wasRemoved = true }
    if case .registerHost(let host) = command { checkRegistration(of: host) }
    if case .changeShard(let key, .survivor, _) = command { endanger(key, by: .force) }
    if case .advanceShard(let step) = command { noteElection(of: step.shard, after: before) }
    guard case .reconcile(let step) = command else { return }
    if case .purgeOrphans(let table) = step.action { purgedOrphans.insert(table) }
    if case .adoptShard(let key, let adoption) = step.action, !adoption.areVotersProven,
      forcedGroup == cluster
    {
      endanger(key, by: .force)
    }
    if state.snapshot.cluster.isBehindHosts, !isPutBack {
      fail("a false alarm: the catalog is discredited, and was not rolled back")
    }
  }

  /// Ends the leadership. Some of its last entries are committed all the same. The old leader may
  /// not learn of that for a while, and goes on answering the requests that it has confirmed.
  func depose() {
    noteAbsences()
    guard let old = leader.take() else { return }
    for entry in proposed.prefix(random.below(proposed.count + 1)) { apply(entry.batch) }
    proposed = []
    old.isDeposed = true
    after(.milliseconds(random.one(of: [0, 300, 3_000])), old.end)
  }

  func electLeader() {
    guard leader == nil else { return }
    var settings = Supervisor.Settings(rules)
    settings.tenure.cluster = cluster
    settings.tenure.foundingNumber = foundingNumber
    settings.tenure.termStart = state.snapshot.applied.next
    noteAbsences()
    settings.absences = absences
    settings.lookInterval = .milliseconds(100)
    let drift = drift()
    let surroundings = SimulatedLeader.Surroundings(
      clock: { [self] in instant(drift: drift) }, after: after, delay: delay,
      propose: { [self] batch, done in
        checkProposal(batch)
        propose(batch, done: done)
      },
      runPasses: runPass, record: { _ in }, wallTime: { [self] in trueTime.later(by: clockError) })
    heard = [:]
    heardStamps = [:]
    term += 1
    state.advance(to: state.snapshot.applied.next)
    leader = SimulatedLeader(settings, seed: term, state: state.snapshot, in: surroundings)
  }

  /// As the member that will lead next does.
  private func noteAbsences() {
    absences.look(at: state.snapshot, isLed: leader != nil, now: instant(drift: 0))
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
    if scenario.ailments == [.endlessWork] { rules.elections.busyTimeout = .seconds(8) }
    if scenario.isImpatient {
      rules.elections.replaceFailedAfter = .milliseconds(500)
      rules.elections.catchUpLag = .milliseconds(250)
      rules.elections.handOverTimeout = .seconds(1)
    }
    if scenario.fillsDisks { rules.options.replicaBalance = ReplicaBalanceOptions() }
    if scenario.isCrowded {
      rules.elections.workLimit = 1
      rules.sliceLimit = 1
      rules.patrolLimit = 2
      rules.largeCopies = 1
    }
    rules.pacesLeaders = scenario.seed % 3 == 1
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

  /// Passes the gate first, as a client of a server does.
  func proposeAsClient(_ batch: CommandBatch) {
    guard batch.meetsGate(isUnconfirmed: state.snapshot.mayBeBehindHosts) else {
      return propose(batch)
    }
    leader?.ask(.vet(batch)) { [self, weak asked = leader] verdict in
      guard asked === leader else { return }
      switch verdict {
      case .success: propose(batch)
      case .failure(let error): note("gate: \(error.sqlState)", "\(batch)")
      }
    }
  }

  private func runPass() {
    guard let leader else { return }
    continueRound(
      leader.beginRound(over: [database]) { fail("a shard is overlooked: \($0)") }, as: leader)
  }

  private func continueRound(_ round: MaintenanceRound, as leader: SimulatedLeader) {
    var round = round
    guard var pass = leader.nextPass(of: &round) else { return }
    pass.dropsLearners = phase == .healing
    let watch = leader.supervisor.watch
    var copies: [NodeID: Int] = [:]
    proceed(pass, of: round, as: leader) { [self] in checkMarks(of: $0, by: watch, after: &copies) }
  }

  /// - Parameter check: Called with the plans of each entry that is applied.
  private func proceed(
    _ pass: MaintenancePass, of round: MaintenanceRound, as leader: SimulatedLeader,
    check: @escaping ([ShardChange]) -> Void
  ) {
    var pass = pass
    let snapshot = state.snapshot
    while let step = pass.nextStep() {
      let changes = pass.plans(for: step, in: pass.topology(in: snapshot)).changes
      guard !changes.isEmpty else { continue }
      if let held = changes.first(where: {
        snapshot.table($0.shard.table)?.policy == PlacementPolicy.unknownName
      }) {
        fail("a move without a policy: \(held)")
      }
      let commands = changes.map {
        snapshot.command(placing: $0.shard, on: $0.placements, expecting: $0.expected)
      }
      return propose(CommandBatch(commands)) { [self] outcome in
        if case .success = outcome {
          pass.note(changes)
          check(changes)
        }
        leader.step(.planned(outcome.outcomes(of: changes, in: step), by: pass))
        proceed(pass, of: round, as: leader, check: check)
      }
    }
    leader.step(.passEnded(pass))
    var round = round
    round.end(pass)
    continueRound(round, as: leader)
  }

  /// - Parameter reply: Also gets the catalog of the answer, if a host could later show that it has
  ///   seen that.
  func serve(
    _ request: HostRequest, isWitness: Bool = false,
    reply: @escaping (Result<HostAnswer, ClusterError>, ClusterSnapshot?) -> Void
  ) {
    guard let server = leader else { return reply(.failure(.closed), nil) }
    noteListedCopies(in: request)
    let wasPutBack = isPutBack
    server.ask(.host(request)) { [self, unowned server] result in
      if case .failure(let error) = result {
        if server === leader, !server.isDeposed {
          checkAnswer(nil, to: request.node, isWitness: isWitness)
        }
        if case Refusals.rolledBackDisk = error, server.state.hostProcess(of: request.node) != nil {
          fail("an eviction: a known clone may take the place of \(request.node), which is live")
        }
        return reply(.failure(error), nil)
      }
      guard case .success(.host(let draft)) = result else { return }
      let answer = draft.completed()
      if server.isDeposed { note("answer of a deposed leader", "to \(request.node)") }
      if server === leader { noteHeard(request, with: answer) }
      if wasPutBack { checkAnswer(answer, to: request.node, isWitness: isWitness) }
      let hasTimeline =
        server.state.lastTimeline?.key == server.supervisor.watch.elector.tenure.termStart
      reply(.success(answer), hasTimeline && !wasPutBack ? server.state : nil)
    }
  }

  private func noteHeard(_ request: HostRequest, with answer: HostAnswer) {
    guard case .live = answer.heartbeat.standing, let epoch = answer.heartbeat.registration else {
      return
    }
    if let stamp = request.inventory?.stamp, stamp.registration == epoch {
      heardStamps[request.disk] = max(stamp, heardStamps[request.disk] ?? stamp)
    }
    let process = Registration(at: epoch)
    for report in request.reports {
      let last = heard[report.shard]?[request.node]
      guard last?.process != process || last?.sequence ?? 0 < request.sequence else { continue }
      heard[report.shard, default: [:]][request.node] = (report, process, request.sequence)
    }
  }

  func serve(_ heartbeat: Heartbeat, reply: @escaping (HeartbeatAnswer, ClusterSnapshot) -> Void) {
    leader?.ask(.heartbeat(heartbeat)) { [self] result in
      if case .success(.heartbeat(let answer)) = result { reply(answer, state.snapshot) }
    }
  }
}
