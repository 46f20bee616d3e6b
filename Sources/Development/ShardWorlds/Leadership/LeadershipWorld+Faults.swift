import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionSimulation

extension LeadershipWorld {
  func injectFaults() {
    after(random.span(around: scenario.faultInterval)) { [self] in
      guard phase == .faults else { return }
      guard !shards.isEmpty, !isPutBack else { return injectFaults() }
      let fault = random.one(of: scenario.faults)
      let shard = random.one(of: shards)
      // Leaders are hit more often than their share.
      let node =
        random.happens(.percent(40)) ? shard.leader?.node ?? names[0] : random.one(of: names)
      let span = random.span(around: .milliseconds(random.one(of: [50, 500, 1_500])))
      note("fault: \(fault.rawValue)", "\(node), \(shard.key), \(span)")
      inject(fault, on: node, shard, for: span)
      injectFaults()
    }
  }

  /// The moments after a step are short, and faults at random times would seldom meet them.
  func strike(_ key: ShardKey) {
    guard phase == .faults, random.happens(scenario.aim) else { return }
    after(random.span(around: .milliseconds(random.one(of: [0, 2, 40, 100])))) { [self] in
      guard phase == .faults, !isPutBack, let shard = state.snapshot.shard(key) else { return }
      let node = random.one(of: [shard.leader, random.one(of: shard.placements)])?.node ?? names[0]
      let fault = random.one(of: scenario.aimedFaults)
      let span = random.span(around: .milliseconds(random.one(of: [50, 300])))
      note("fault: \(fault.rawValue)", "\(node), \(key), \(span)")
      inject(fault, on: node, shard, for: span)
    }
  }

  private func inject(
    _ fault: LeadershipScenario.Fault, on node: NodeID, _ shard: ShardDescriptor, for span: Span
  ) {
    let process = processes.last { $0.node == node }
    switch fault {
    case .crash: restart(node, after: span)
    case .pause: process?.pausedUntil = now + span
    case .partition:
      let all = [""] + names.map(\.name)
      let side = all.filter { _ in random.happens(.percent(40)) }
      let isOneWay = random.happens(.percent(30))
      for one in side {
        for other in all where !side.contains(other) { cut(one, other, span, isOneWay) }
      }
    case .isolation:
      let others = random.one(of: [[""], names.map(\.name), [""] + names.map(\.name)])
      for other in others { cut(other, node.name, span * 2, random.happens(.percent(30))) }
    case .lostDisk, .secondProcess:
      guard scenario.isReckless || shards.allSatisfy({ hasMajority($0.key, without: node) }) else {
        return
      }
      disks[node] = nil
      if fault == .lostDisk { restart(node, after: span) } else { start(node) }
    case .engineFailure:
      guard let process else { return }
      process.trouble = (now + span, random.happens(.percent(50)))
      act(process) { [self] in process.host.refresh(shard.key, at: instant(drift: process.drift)) }
    case .hang: process?.hungUntil = now + span
    case .objection: process?.objectsUntil = now + span * 4
    case .forcedLead:
      leader?.ask(.failOver(shard.key, to: random.one(of: shard.voters).node, by: nil)) { _ in }
    case .stranding:
      // A leader collects a tail that no other node has, and then gives up.
      let leader = shard.leader?.node ?? node
      for other in names {
        cut(other.name, leader.name, .microseconds(span.microseconds * 2 + 500_000), false)
      }
      after(.milliseconds(400)) { [self] in
        inject(.engineFailure, on: leader, shard, for: .milliseconds(50))
      }
    case .leaderChange, .outage:
      depose()
      after(fault == .outage ? span * 2 : delay()) { [self] in electLeader() }
    case .restore:
      guard !state.snapshot.awaitsConfirmation else { return }
      guard !scenario.forcesInHaste else { return restoreInHaste(without: node) }
      restore(random.one(of: backups), after: span, confirmingAfter: scenario.operatorPause)
    case .putBack: putBack()
    case .rollback, .clone: rollBack(node, isClone: fault == .clone, after: span * 3)
    case .stranger: callAsStranger()
    case .clockJump: setClockAhead(for: span * 4)
    case .lostCopy, .damage: spoil(shard.key, on: node, vanishes: fault == .lostCopy, for: span)
    case .rebuild: proposeAsClient(CommandBatch(.rebuildCopy(shard.key, on: node)))
    case .absentDisk: unmountDisk(of: node, for: span)
    case .mistakenDrop: dropByMistake(shard.key.table, for: span)
    case .drain: toggle(for: span * 3) { .setNodeDraining(node, to: $0) }
    case .mark: toggle(for: span) { .markNode(node, live: !$0) }
    case .transfer, .place, .split: change(shard, by: fault)
    case .stop: stop(node, for: span)
    case .create: createTable()
    case .drop: dropTable(shard.key.table)
    case .policy: changePolicy(of: shard.key.table)
    case .join: if names.count < 8 { join() }
    case .leave: takeOut(node)
    case .hostlessNode: addHostlessNode()
    }
  }

  func cut(_ one: String, _ other: String, _ span: Span, _ isOneWay: Bool) {
    cuts[[one, other]] = now + span
    if !isOneWay { cuts[[other, one]] = now + span }
  }

  func restart(_ node: NodeID, after span: Span) {
    if let process = processes.last(where: { $0.node == node }) { kill(process) }
    after(span) { [self] in start(node) }
  }

  /// Whether most voters of a shard, and of the next ones, still have their copies.
  func hasMajority(_ key: ShardKey, without lost: NodeID? = nil) -> Bool {
    guard let shard = state.snapshot.hostedShard(key) else { return true }
    func isIntact(_ voter: ShardReplica) -> Bool {
      voter.node != lost && shard.present.contains(voter)
        && state.snapshot.host(of: voter.node)?.disk == disks[voter.node]?.id
        && disks[voter.node]?.hasLost(key) == false
    }
    if case .changingVoters(let next) = shard.record.stage, lost != nil,
      next.count(where: isIntact) <= next.count / 2
    {
      return false
    }
    // Doubtful copies count only if no voter is lost.
    return shard.voters.allSatisfy(isIntact)
      || shard.isMajority { isIntact($0) && !shard.suspects.contains($0) }
  }
}

// MARK: - Operators

extension LeadershipWorld {
  private func toggle(for span: Span, _ command: @escaping (Bool) -> Command) {
    propose(CommandBatch(command(true)))
    after(span) { [self] in propose(CommandBatch(command(false))) }
  }

  private func change(_ shard: ShardDescriptor, by fault: LeadershipScenario.Fault) {
    let key = shard.key
    let target = random.one(of: shard.voters).node
    let wanted = placements(of: key.shard)
    guard scenario.leadership != .recorded else {
      if fault == .transfer { propose(CommandBatch(.transferLeadership(key, to: target))) }
      return
    }
    guard fault != .split || shards.count < (scenario.isWide ? 9 : 5) else { return }
    let goal: ShardGoal =
      fault == .transfer ? .leader(target) : fault == .place ? .placements(wanted) : .split(at: nil)
    proposeAsClient(CommandBatch(.changeShard(key, to: goal)))
  }

  /// Restarts a node as `aionctl nodes stop-ok` allows it, or after its host has handed over.
  private func stop(_ node: NodeID, for span: Span) {
    guard let asked = leader, scenario.leadership != .recorded else { return }
    let finish = { [self] in
      after(.milliseconds(150)) { [self] in
        guard let process = processes.last(where: { $0.node == node }), process.pausedUntil <= now
        else { return }
        let goodbye = process.host.end()
        send(from: node.name, to: "") { [self] in serve(goodbye) { _, _ in } }
        restart(node, after: span)
      }
    }
    if random.happens(.percent(30)), let process = processes.last(where: { $0.node == node }) {
      act(process) { process.host.leave() }
      return after(.milliseconds(150)) { [self] in
        finish()
        after(.seconds(4)) { [self] in if process.isRunning { restart(node, after: .zero) } }
      }
    }
    guard let limit = TimeToLive(.seconds(5)) else { return }
    asked.ask(.stop([node], for: limit, by: nil)) { if case .success = $0 { finish() } }
  }
}
