package import AionCatalog
package import AionModel

extension Elector {
  /// The next log entry, if there is a step to take. Call it again once that entry is applied or
  /// has failed.
  package mutating func takeSteps(at now: Instant) -> CommandBatch? {
    guard !state.awaitsConfirmation else { return nil }
    var commands: [Command] = []
    if now >= stops.nextReview {
      commands = reviewStops(at: now) + upkeepCommands(at: now)
      checkUpIfDue(at: now)
    }
    let admitted = window.advance(to: now, limit: rules.handOverTimeout) { [state] in
      state.leadershipRecords[$0]?.record.isWithoutGrant == true
    }
    let steps = judge(tracker.takeDue(with: admitted, atMost: rules.workLimit, at: now), at: now)
    var batch = CommandBatch(commands + steps.map { .advanceShard($0.step) })
    let reasons = steps.compactMap { own in cause(of: own).map { "\(own.step.shard): \($0)" } }
    batch.origin = ChangeOrigin(linesForShards: reasons)
    return batch.commands.isEmpty ? nil : batch
  }

  /// For the log, where neither the step nor an earlier entry about the shard says why.
  private func cause(of proposed: ProposedStep) -> String? {
    if let positions = proposed.positions { return "positions: \(positions)" }
    var target: NodeID?
    if case .revoke(let node, _) = proposed.step.action { target = node }
    if case .aim(let node, _) = proposed.step.action { target = node }
    guard let target, let shard = state.hostedShard(proposed.step.shard) else { return nil }
    let leader = shard.leader.node
    if state.host(of: leader)?.stop != nil { return "a stop of \(leader) is reserved" }
    if isLeaving(leader) { return "\(leader) is shutting down" }
    return shard.record.home == target ? "\(target) has returned from its stop" : nil
  }

  private mutating func judge(_ keys: [ShardKey], at now: Instant) -> [ProposedStep] {
    guard !keys.isEmpty else { return [] }
    // A judgement holds a copy of the elector, so a change beside it would copy what it changes.
    var window = exchange(&window, with: HandOverWindow())
    let rulings = rulings(on: keys, in: &window, at: now)
    window.noteJudged(keys)
    self.window = window
    for ruling in rulings { follow(ruling, at: now) }
    let unasked = Set(rulings.compactMap(\.nodeToProbe))
    if !unasked.isEmpty { probe(unasked.sorted(), at: now) }
    return rulings.compactMap { if case .step(let step) = $0.course { step } else { nil } }
  }

  private func rulings(
    on keys: [ShardKey], in window: inout HandOverWindow, at now: Instant
  ) -> [ShardRuling] {
    var choice = LeaderRanking(state, settings: settings)
    let judging = ShardJudgement.Judging(self)
    return keys.filter(tracker.shards.contains).compactMap {
      judge(of: $0, by: judging, at: now)?.ruling(choosing: &choice, in: &window)
    }
  }

  private mutating func follow(_ ruling: ShardRuling, at now: Instant) {
    tracker.follow(ruling, at: now)
    if case .forget = ruling.course { return note(nil, of: ruling.key, at: now) }
    note(ruling.sickness, of: ruling.key, at: now)
    outbox.note(ruling.learners, of: ruling.key)
  }

  /// - Parameter judging: This elector as it is now, if the caller judges many shards.
  func judge(
    of key: ShardKey, by judging: ShardJudgement.Judging? = nil, at now: Instant
  ) -> ShardJudgement? {
    guard let shard = state.hostedShard(key) else { return nil }
    let tracked = tracker.shards[key] ?? TrackedShard(revision: shard.record.revision, at: now)
    return ShardJudgement(shard: shard, tracked: tracked, judging: judging ?? .init(self), now: now)
  }

  /// The last reported position of a replica; nil for a shard at rest.
  package func position(of key: ShardKey, on node: NodeID) -> ReplicaPosition? {
    tracker.shards[key]?[node]?.report.position
  }

  package var hasWithheldShards: Bool {
    tracker.withheld.keys.contains { state.leadershipRecords[$0]?.record.guards.isWithheld == true }
  }
}
