import AionCatalog
import AionModel
import AionPlacement
import AionSimulation

extension MaintenanceWorld {
  /// One leadership of the control plane, and what the checks remember about it.
  final class Leader {
    let runtime: SimulatedLeader
    var ledger = ReportLedger()
    let since: Moment

    /// The learners that its plans have added for the sake of a voter.
    var staged: Set<ReplicaCatchupKey> = []
    /// The learners that its plans have removed, perhaps because they made no progress.
    var dropped: Set<ReplicaCatchupKey> = []

    init(_ runtime: SimulatedLeader, since: Moment) {
      self.runtime = runtime
      self.since = since
    }
  }

  func electLeader() {
    var settings = Supervisor.Settings(scenario.rules)
    settings.rules.passInterval = .seconds(5)
    // As in a cluster that is too large for one pass.
    if scenario.seed % 4 == 1 { (settings.rules.sliceLimit, settings.rules.patrolLimit) = (2, 8) }
    let surroundings = SimulatedLeader.Surroundings(
      clock: { [self] in instant(now) }, after: after,
      delay: { [self] in generator.span(around: .milliseconds(1)) }, propose: propose,
      runPasses: { [self] in if let leader { beginRound(as: leader) } }, record: record)
    leader?.runtime.end()
    leader = Leader(
      SimulatedLeader(settings, seed: 0, state: state.snapshot, in: surroundings), since: now)
  }

  /// Ends the leadership. The next leader commits some of the open proposals.
  func deposeLeader() {
    leader.take()?.runtime.end()
    for _ in 0..<generator.number(in: 0...proposals.count) { commit() }
    proposals = []
  }

  /// - Parameter done: Called with the outcome, unless the leadership ends.
  func propose(_ batch: CommandBatch, done: @escaping (BatchOutcome) -> Void = { _ in }) {
    guard let proposer = leader else { return }
    proposals.append((batch, done))
    after(generator.span(around: .milliseconds(generator.one(of: [2, 2, 200])))) { [self] in
      if leader === proposer { commit() }
    }
  }

  private func commit() {
    let (batch, done) = proposals.removeFirst()
    let before = state.snapshot
    let outcome = state.apply(batch, at: before.applied.next)
    checkLeases(after: before)
    guard let leader else { return }
    leader.ledger.follow(from: before, to: state.snapshot, at: now)
    leader.staged = leader.staged.filter {
      state.snapshot.shard($0.shard)?.placement(on: $0.node)?.role == .learner
    }
    leader.runtime.state = state.snapshot
    done(outcome)
  }

  private func record(_ event: Supervisor.Event) {
    switch event {
    case .registered(let node, _): note("node registered", "\(node)")
    case .departed(let node): note("node departed", "\(node)")
    case .expired(let node): note("node expired", "\(node)")
    case .watchedAgain(let node): note("registration given back", "\(node)")
    case .hopelessHeartbeat, .wentBack, .oldDisk, .shards, .failed: break
    }
  }

  func receive(_ heartbeat: Heartbeat, answer: @escaping (HeartbeatAnswer, ClusterSnapshot) -> Void)
  {
    guard let leader else { return }
    let epoch = state.snapshot.placementEpoch
    leader.runtime.ask(.heartbeat(heartbeat)) { [self] result in
      guard case .success(.heartbeat(let reply)) = result else { return }
      if case .live = reply.standing {
        leader.ledger.note(heartbeat, arrivedAt: epoch, in: state.snapshot)
      }
      answer(reply, state.snapshot)
    }
  }
}

// MARK: - Passes

extension MaintenanceWorld {
  /// A pass in progress.
  struct Pass {
    var value: MaintenancePass
    var round: MaintenanceRound
    /// The leader's knowledge when the pass began.
    let ledger: ReportLedger
    var changed: Set<ShardKey> = []
  }

  private func beginRound(as leader: Leader) {
    beginPass(
      of: leader.runtime.beginRound(over: [2, 3]) { fail("a shard is overlooked", $0) }, as: leader)
  }

  private func beginPass(of round: MaintenanceRound, as leader: Leader) {
    var round = round
    guard let value = leader.runtime.nextPass(of: &round) else { return }
    proceed(Pass(value: value, round: round, ledger: leader.ledger), as: leader)
  }

  private func proceed(_ pass: Pass, as leader: Leader) {
    var pass = pass
    let snapshot = state.snapshot
    while let step = pass.value.nextStep() {
      let topology = pass.value.topology(in: snapshot)
      let changes = pass.value.plans(for: step, in: topology).changes
      guard !changes.isEmpty else { continue }
      for change in changes { check(change, of: step, in: pass, as: leader) }
      checkRules(of: changes, in: step)
      lastPlanned = now
      let commands = changes.map {
        Command.updatePlacement($0.shard, to: $0.placements, expecting: $0.expected)
      }
      let batch = CommandBatch(commands, placementEpoch: snapshot.placementEpoch)
      return propose(batch) { [self] outcome in
        leader.runtime.step(.planned(outcome.outcomes(of: changes, in: step), by: pass.value))
        if case .success = outcome { finish(changes, of: step, in: &pass, as: leader) }
        proceed(pass, as: leader)
      }
    }
    pass.round.end(pass.value)
    beginPass(of: pass.round, as: leader)
  }

  private func finish(
    _ changes: [ShardChange], of step: MaintenancePass.Step, in pass: inout Pass, as leader: Leader
  ) {
    pass.value.note(changes)

    for change in changes {
      note("plan: \(step.rawValue)", "\(change)")
      pass.changed.insert(change.shard)
      for learner in change.removed where learner.role == .learner {
        leader.dropped.insert(ReplicaCatchupKey(shard: change.shard, node: learner.node))
      }
      // A learner that replaces another one may be a person's that only moves.
      guard change.placements.count > change.expected.count else { continue }
      for added in change.added {
        leader.staged.insert(ReplicaCatchupKey(shard: change.shard, node: added.node))
      }
    }
  }
}

extension ShardChange {
  /// The replicas that are new.
  var added: [ShardPlacement] {
    placements.filter { new in !expected.contains { $0.node == new.node } }
  }

  /// The replicas that go.
  var removed: [ShardPlacement] {
    expected.filter { old in !placements.contains { $0.node == old.node } }
  }
}
