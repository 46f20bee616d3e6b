import AionCatalog
import AionModel
import AionPlacement

extension MaintenanceWorld {
  /// One leadership of the control plane. It does with its watch what the server does.
  final class Leader {
    var watch: ClusterWatch
    var ledger = ReportLedger()
    let since: Moment
    var isInPass = false
    var isPassDue = false
    /// The learners that its plans have added for the sake of a voter.
    var staged: Set<ReplicaCatchupKey> = []
    /// The learners that its plans have removed, perhaps because they made no progress.
    var dropped: Set<ReplicaCatchupKey> = []

    init(_ watch: ClusterWatch, since: Moment) {
      self.watch = watch
      self.since = since
    }
  }

  func electLeader() {
    let watch = ClusterWatch(scenario.rules, from: instant(now), longestLook: .seconds(1))
    leader = Leader(watch, since: now)
  }

  /// Ends the leadership. The next leader commits some of the open proposals.
  func deposeLeader() {
    leader = nil
    for _ in 0..<generator.number(in: 0...proposals.count) { commit() }
    proposals = []
  }

  /// - Parameter done: Called with whether the batch was applied, unless the leadership ends.
  func propose(_ batch: CommandBatch, done: @escaping (Bool) -> Void = { _ in }) {
    guard let proposer = leader else { return }
    proposals.append((batch, done))
    after(generator.span(around: .milliseconds(generator.one(of: [2, 2, 200])))) { [self] in
      if leader === proposer { commit() }
    }
  }

  private func commit() {
    let (batch, done) = proposals.removeFirst()
    let before = state.snapshot
    let isApplied = (try? state.apply(batch, at: before.applied.next).get()) != nil
    checkLeases(after: before)
    guard let leader else { return }
    leader.ledger.follow(from: before, to: state.snapshot, at: now)
    leader.staged = leader.staged.filter {
      state.snapshot.shard($0.shard)?.placement(on: $0.node)?.role == .learner
    }
    done(isApplied)
  }

  func look() {
    guard let leader else { return }
    leader.watch.look(at: state.snapshot, now: instant(now))
    for silent in leader.watch.takeSilent(at: instant(now)) {
      note("node expired", "\(silent.node)")
      propose(CommandBatch(.expireNode(silent.node, registration: silent.registration))) {
        [self] _ in wake()
      }
    }
    for registration in leader.watch.takeLostRegistrations() {
      note("registration given back", "\(registration)")
      propose(CommandBatch(registration))
    }
    if leader.watch.takePassDue() { wake() }
  }

  func receive(_ heartbeat: Heartbeat, answer: @escaping (HeartbeatAnswer, ClusterSnapshot) -> Void)
  {
    guard let receiver = leader else { return }
    let arrival = (time: instant(now), state: state.snapshot)
    // The time to confirm the leadership.
    after(generator.span(around: .milliseconds(2))) { [self] in
      guard leader === receiver else { return }
      respond(to: heartbeat, arrival: arrival, as: receiver, attempts: 4, answer)
    }
  }

  private func respond(
    to heartbeat: Heartbeat, arrival: (time: ContinuousClock.Instant, state: ClusterSnapshot),
    as leader: Leader, attempts: Int, _ answer: @escaping (HeartbeatAnswer, ClusterSnapshot) -> Void
  ) {
    guard attempts > 0 else { return }
    let again = { [self] in
      respond(to: heartbeat, arrival: arrival, as: leader, attempts: attempts - 1, answer)
    }
    switch leader.watch.respond(to: heartbeat, arrival: arrival, in: state.snapshot) {
    case .answer(let reply):
      if case .live = reply.standing {
        leader.ledger.note(heartbeat, arrivedAt: arrival.state.placementEpoch, in: state.snapshot)
      }
      answer(reply, state.snapshot)
    case .propose(let command):
      note(heartbeat.isGoodbye ? "node departed" : "node registered", "\(heartbeat.node)")
      propose(CommandBatch(command)) { _ in again() }
    case .retry: again()
    }
    if leader.watch.takePassDue() { wake() }
  }
}

// MARK: - Passes

extension MaintenanceWorld {
  /// A pass in progress.
  struct Pass {
    var value: MaintenancePass
    let database: DatabaseID
    /// The leader's knowledge when the pass began.
    let ledger: ReportLedger
    var changed: Set<ShardKey> = []
  }

  /// Starts a pass over each database, now or after the passes in progress.
  func wake() {
    guard let leader else { return }
    leader.isPassDue = leader.isInPass
    guard !leader.isInPass else { return }
    leader.isInPass = true
    beginPass(over: 2, as: leader)
  }

  private func beginPass(over database: DatabaseID, as leader: Leader) {
    guard database <= 3 else {
      leader.isInPass = false
      if leader.watch.takePassDue() || leader.isPassDue {
        after(.milliseconds(1)) { [self] in wake() }
      }
      return
    }
    leader.watch.look(at: state.snapshot, now: instant(now))
    let value = leader.watch.pass(over: database, in: state.snapshot)
    proceed(Pass(value: value, database: database, ledger: leader.ledger), as: leader)
  }

  private func proceed(_ pass: Pass, as leader: Leader) {
    var pass = pass
    let snapshot = state.snapshot
    while let step = pass.value.nextStep() {
      let topology = Topology(of: pass.database, in: snapshot)
      let changes = pass.value.plans(for: step, in: topology).changes
      guard !changes.isEmpty else { continue }
      for change in changes { check(change, of: step, in: pass, as: leader) }
      checkRules(of: changes, in: step)
      lastPlanned = now
      let commands = changes.map {
        Command.updatePlacement($0.shard, to: $0.placements, expecting: $0.expected)
      }
      let batch = CommandBatch(commands, placementEpoch: snapshot.placementEpoch)
      return propose(batch) { [self] isApplied in
        if isApplied { finish(changes, of: step, in: &pass, as: leader) }
        proceed(pass, as: leader)
      }
    }
    beginPass(over: DatabaseID(pass.database.rawValue + 1), as: leader)
  }

  private func finish(
    _ changes: [ShardChange], of step: MaintenancePass.Step, in pass: inout Pass, as leader: Leader
  ) {
    pass.value.note(changes)
    leader.watch.note(changes, by: pass.value, in: state.snapshot)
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
