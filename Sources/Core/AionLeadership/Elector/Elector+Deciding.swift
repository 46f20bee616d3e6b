package import AionCatalog
package import AionModel

/// A learner of a hosted shard, by its last report.
package struct HostedLearner: Sendable {
  package let shard: ShardKey
  package let node: NodeID
  package let offset: UInt64
  package let isCaughtUp: Bool
  package let isBusy: Bool
}

extension Elector {
  /// The next log entry, if there is a step to take. Call it again once that entry is applied or
  /// has failed.
  package mutating func takeSteps(at now: Instant) -> CommandBatch? {
    guard !state.awaitsConfirmation else { return nil }
    var commands: [Command] = []
    if now >= nextReview {
      nextReview = now + ElectorTime.review
      commands = reviewStops(at: now) + upkeepCommands(at: now)
      if sweep.beginIfDue(over: shards.count, at: now) { forgetOldHistories(at: now) }
      // Clients of earlier releases can skip these, unless they share an entry with steps.
      if CommandBatch(commands).levels.known >= .seesRollbacks { return CommandBatch(commands) }
    }
    let isReview = sweep.isUnderWay
    // Shards with news come first, but a flood of news must not stop the sweep.
    let share = max(rules.workLimit - dirty.count, rules.workLimit / 8, 1)
    let swept = sweep.take(atMost: share, of: shards)
    if sweep.isThorough { reviewHealth(of: swept, at: now) }
    let admitted = window.advance(to: now, limit: rules.handOverTimeout) { [state] in
      state.leadershipRecords[$0]?.record.isWithoutGrant == true
    }
    for key in swept + admitted { dirty.insert(key) }
    let steps = judge(takeDirtyShards(), isReview: isReview, at: now)
    var batch = CommandBatch(commands + steps.map { .advanceShard($0.step) })
    let reasons = steps.lazy.compactMap { own in
      own.positions.map { "\(own.step.shard): positions: \($0)" }
    }
    batch.origin = ChangeOrigin(linesForShards: reasons)
    return batch.commands.isEmpty ? nil : batch
  }

  private mutating func takeDirtyShards() -> [ShardKey] {
    guard dirty.count > rules.workLimit else {
      lastJudged = nil
      return Array(exchange(&dirty, with: ShardSet()).keys)
    }
    let start = (lastJudged.map(dirty.rank(after:)) ?? 0) % dirty.count
    let keys = dirty.elements(fromRank: start).lazy.map(\.key).first(rules.workLimit)
    if let first = keys.first, let last = keys.last { dirty.removeAll(in: first...last) { _ in } }
    lastJudged = keys.last
    return keys
  }

  private mutating func judge(
    _ keys: [ShardKey], isReview: Bool, at now: Instant
  ) -> [ProposedStep] {
    var choice = LeaderRanking(state, settings: settings)
    // A judgement holds a copy of the elector, so a change beside it would copy what it changes.
    var window = window
    var steps: [ProposedStep] = []
    var unasked: Set<NodeID> = []
    var settled: [ShardKey] = []
    var queued: [ShardKey] = []
    var toggled: [ShardKey] = []
    let judging = ShardJudgement.Judging(self)
    for key in keys {
      guard let judge = judge(of: key, by: judging, at: now) else { continue }
      if judge.shard.record.guards.isWithheld { hasWithheldShards = true }
      if isReview, let node = judge.nodeToProbe { unasked.insert(node) }
      func step(_ action: ShardStep.Action) -> ShardStep {
        ShardStep(action, of: key, at: judge.shard.record.revision)
      }
      var isResting = false
      switch judge.verdict(choosing: &choice) {
      case .step(.revoke(let target, _))
      where !window.admit(
        key, between: [judge.leader.node, target], at: now):
        queued.append(key)
      case .step(let action):
        let positions = judge.shard.record.seal == nil ? nil : judge.positions
        steps.append(
          ProposedStep(step: step(action), positions: positions, refutesStall: judge.refutesStall))
      case .seal(let cause, let reason):
        steps.append(ProposedStep(step: step(.seal(reason: reason)), sealCause: cause))
      case .rest where isReview && !needsTracking(judge.shard):
        // The backlog may still ask for the claim that a reported shard has just got.
        if !judge.hasProblems, judge.shard.kind == .granted || isReady { settled.append(key) }
        isResting = judge.shard.kind == .granted
      case .rest, .wait: break
      }
      if isResting != judge.tracked.isResting { toggled.append(key) }
    }
    self.window = window
    for key in settled { shards[key] = nil }
    for key in queued { shards[key]?.lastQueued = now }
    for key in toggled { shards[key]?.isResting.toggle() }
    for proposed in steps {
      shards.changeValue(forKey: proposed.step.shard) { $0.proposed = proposed }
    }
    if !unasked.isEmpty { probe(unasked.sorted(), at: now) }
    return steps
  }

  /// - Parameter judging: This elector as it is now, if the caller judges many shards.
  func judge(
    of key: ShardKey, by judging: ShardJudgement.Judging? = nil, at now: Instant
  ) -> ShardJudgement? {
    guard let shard = state.hostedShard(key) else { return nil }
    let tracked = shards[key] ?? TrackedShard(revision: shard.record.revision, at: now)
    return ShardJudgement(shard: shard, tracked: tracked, judging: judging ?? .init(self), now: now)
  }

  /// The last reported position of a replica; nil for a shard at rest.
  package func position(of key: ShardKey, on node: NodeID) -> ReplicaPosition? {
    shards[key]?[node]?.report.position
  }

  /// The learners on nodes that run their hosts, of shards whose leaders report.
  package func learners(at now: Instant) -> [HostedLearner] {
    shards.elements.flatMap { key, tracked -> [HostedLearner] in
      guard !tracked.isResting, tracked.catchUpTarget(lag: rules.catchUpLag, at: now) != nil,
        let judge = judge(of: key, at: now)
      else {
        return []
      }
      return judge.shard.learners.filter { state.hostProcess(of: $0.node) != nil }.map {
        // Nodes that keep restarting would otherwise replace each other for ever.
        let isSick = restartLoopStart(of: $0.node).map { now - $0 >= rules.replaceFailedAfter }
        return HostedLearner(
          shard: key, node: $0.node, offset: judge.report(of: $0)?.position?.offset ?? 0,
          isCaughtUp: judge.isCaughtUp($0) && isSick != true, isBusy: judge.isBusy($0.node))
      }
    }
  }
}
