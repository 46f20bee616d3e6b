import AionCatalog
package import AionModel

/// What is known about a hosted shard beyond which of its nodes are live.
package struct HostedFindings: Sendable {
  package var conditions: [ShardCondition] = []
  /// The voters on live nodes that cannot acknowledge a write: each has lost its disk, its engine
  /// has failed, it is behind, or its node runs no host.
  package var idleVoters: [(node: NodeID, duration: Duration?)] = []
  /// The voters that have lost their copies, or their disks.
  package var lostDisks: [NodeID] = []
  /// Whether too few voters have their disks for a majority, so that waiting does not help.
  package var needsForce = false
  /// The numbers by which a former leader serves. The catalog may name other voters.
  package var interimQuorum: (voters: Int, working: Int)?
}

extension Elector {
  /// The shards for which `findings` may have something.
  package var unusualShards: Set<ShardKey> {
    var keys = Set(tracker.shards.elements.lazy.map(\.key))
    // A member that does not lead tracks nothing.
    if backlog.index == nil { keys.formUnion(state.shardChanges().lazy.map(\.key)) }
    for (id, own) in backlog.index?.byNode ?? [:] where state.isLive(id) && !hasHost(id) {
      keys.formUnion(own.keys.filter { state.shard($0) != nil && needsHost(id, for: $0) })
    }
    for id in Set(restartingNodes).union(state.stoppingNodes()) {
      keys.formUnion(shards(on: id).filter { state.shard($0) != nil })
    }
    guard state.awaitsConfirmation else { return keys }
    keys.formUnion(interim.found.leaders.keys)
    for table in state.tables() where table.leadership == .granted {
      keys.formUnion(state.run(of: table.key).lazy.map(\.key))
    }
    return keys
  }

  /// Whether the node's replica works only while a host runs there. A PostgreSQL standby has none.
  func needsHost(_ node: NodeID, for key: ShardKey) -> Bool {
    // An engine may name a voter that a restored catalog has never heard of.
    if state.cluster.restored > .zero, state.node(node) == nil,
      let leader = state.shard(key)?.leader, state.host(of: leader.node) != nil
    {
      return true
    }
    return state.host(of: node) != nil
      || state.node(node)?.rpcEndpoint == NodeDescriptor.removedEndpoint
      || state.leadership(of: key.table) == .granted && !state.hostRecords.isEmpty
  }

  /// Nil for a shard whose leadership is recorded.
  package func findings(about key: ShardKey, at now: Instant) -> HostedFindings? {
    judge(of: key, at: now)?.findings
  }

  /// As `HostedFindings.idleVoters`, for the shards that have any and have a leader.
  ///
  /// All voters of a reported shard are idle while no replica says that it leads. Its engine may
  /// have promoted a learner since the last report, so no plan is safe.
  package func idleVoters(among keys: [ShardKey], at now: Instant) -> [ShardKey: [NodeID]] {
    guard let index = backlog.index, !state.awaitsConfirmation else { return [:] }
    let hostless = Set(index.byNode.keys.filter { state.isLive($0) && !hasHost($0) })
    let judging = ShardJudgement.Judging(self)
    var idle: [ShardKey: [NodeID]] = [:]
    for key in keys
    where tracker.shards.contains(key)
      || !hostless.isEmpty && !hostless.isDisjoint(with: state.assignedNodes(of: key))
    {
      guard let judge = judge(of: key, by: judging, at: now), !judge.shard.record.isWithoutGrant
      else {
        continue
      }
      let isLeaderless = judge.tracked.leaderlessSince != nil
      let nodes =
        isLeaderless ? judge.shard.voters.map(\.node) : judge.replicaFindings.idleVoters.map(\.node)
      if !nodes.isEmpty { idle[key] = nodes }
    }
    return idle
  }

  /// The engines that decline to lead, in words. That alone is no problem.
  package func objections(to key: ShardKey, at now: Instant) -> [String] {
    (judge(of: key, at: now)?.problems ?? []).filter { $0.report.position != nil }.map {
      "the engine on \($0.node) declines to lead: \($0.report.problem ?? "")"
    }
  }
}

extension ShardJudgement {
  fileprivate var findings: HostedFindings {
    if let quorum = elector.interimQuorum(of: shard) {
      let condition = ShardCondition(
        .formerLeader, "it goes on under \(leader.node) until the restore is confirmed",
        for: now - elector.start, advice: "aionctl shards confirm")
      return HostedFindings(conditions: [condition], interimQuorum: quorum)
    }
    guard !shard.record.guards.isWithheld else {
      return HostedFindings(conditions: [leadership].compactMap(\.self))
    }
    var found = replicaFindings
    found.needsForce = !shard.isMajority {
      shard.present.contains($0) && loss(of: $0) ?? .doubtful == .doubtful
        || hasRowsElsewhere($0.node)
    }
    // Such a seal ends without a majority.
    if case .sealed(_, let rule) = shard.record.stage, rule != .majority {
      found.needsForce = false
    }
    if shard.record.guards.floor != nil, case .floor? = wait { found.needsForce = true }
    if let leadership { found.conditions.insert(leadership, at: 0) }
    return found
  }

  /// Without those about its leadership.
  fileprivate var replicaFindings: HostedFindings {
    var found = HostedFindings(lostDisks: lostVoters.map(\.node))
    var durations: [NodeID: Duration] = [:]
    for node in found.lostDisks {
      let condition = lostCopy(on: node)
      durations[node] = condition.duration
      found.conditions.append(condition)
    }
    let sickReplicas = sickReplicas
    let working = sickReplicas.filter(\.isAtWork).map(\.node)
    for last in problems
    where last.report.position == nil && last.report.loss == nil && !working.contains(last.node) {
      durations[last.node] = durations[last.node] ?? now - last.since
      found.conditions.append(
        ShardCondition(
          .failedEngine, "the engine on \(last.node) has failed: \(last.report.problem ?? "")",
          for: now - last.since, advice: "mend \(last.node), or: aionctl nodes drain \(last.node)"))
    }
    for sick in sickReplicas where durations[sick.node] == nil {
      if sick.kind == .behind || sick.isAtWork { durations[sick.node] = sick.duration }
      found.conditions += [sick.condition].compactMap(\.self)
    }
    for node in shard.voters.map(\.node) where state.isLive(node) {
      let lacksHost = !elector.hasHost(node) && elector.needsHost(node, for: shard.key)
      if durations[node] != nil || lacksHost { found.idleVoters.append((node, durations[node])) }
    }
    return found
  }

  private func lostCopy(on node: NodeID) -> ShardCondition {
    let present = shard.replica(on: node)
    if let present, loss(of: present) != nil, let last = tracked[node] {
      return ShardCondition(
        .lostDisk, "\(node) does not count: \(last.report.problem ?? "")", for: now - last.since,
        advice: "wait: it is filled again")
    }
    guard present?.placing == state.host(of: node)?.diskSince else {
      return ShardCondition(
        .lostDisk, "\(node) has lost its copy", for: age,
        advice: "wait: the new copy votes once it has caught up")
    }
    return ShardCondition(
      .lostDisk, "\(node) has lost its disk",
      for: now - (elector.hosts.nodes[node]?.diskSeen ?? elector.start),
      advice: "wait: the new disk votes once it has caught up")
  }

  /// Nil if the leader serves, and no change is in progress.
  private var leadership: ShardCondition? {
    if state.cluster.isBehindHosts {
      return ShardCondition(
        .unconfirmedRestore, "a host has seen a later version than the control plane's log has",
        for: now - elector.start, advice: "\(state.forkAdvice)")
    }
    if shard.record.guards.isWithheld, !state.awaitsConfirmation {
      return ShardCondition(
        .unconfirmedRestore, "since the restore it waits for the nodes that may hold it", for: age,
        advice: "start those nodes, or mark them live; aionctl shards confirm says which")
    }
    // Until the confirmation, the catalog records no election of a reported shard either.
    if state.awaitsConfirmation, shard.kind == .granted || tracked.leaderlessSince != nil {
      return ShardCondition(
        .unconfirmedRestore, "the control plane was restored, and that is not confirmed",
        for: now - elector.start, advice: "aionctl shards confirm")
    }
    // The new shard of a split serves only once its first entry is acknowledged.
    let pause = tracked.leaderlessSince.map { now - $0 } ?? shard.record.origin.map { _ in age }
    if shard.record.seal != nil { return ShardCondition(.sealed, progress, for: pause) }
    if shard.kind == .granted, case .seal(_, let reason)? = leaderLoss {
      return ShardCondition(.noLeader, reason, for: age)
    }
    if let stall {
      let awaited = isExplainedByWork(stalledFor: stall.duration) ? "that work" : "the failover"
      let advice: Remedy =
        hasMajority(without: leader.node)
        ? "wait for \(awaited), or: aionctl shards lead \(shard.key) NODE --force"
        : "look at the disks of \(shard.voters.map(\.node).names), and the network between them"
      return ShardCondition(.stalledLeader, stall.reason, for: stall.duration, advice: advice)
    }
    if let doubtedStall {
      return ShardCondition(
        .stalledLeader, "its leader \(leader.node) shows no write as acknowledged",
        for: doubtedStall,
        advice: """
          look at the network to \(leader.node); if writes succeed, its engine must keep \
          acknowledged current, or set stallLimit to nil
          """)
    }
    if timeUnconfirmed >= ElectorTime.pause {
      return ShardCondition(
        .stalledLeader, "it waits \(Cause.confirmation(leader.node))", for: timeUnconfirmed)
    }
    if shard.kind == .reported, let wait, case .validElection = wait {
      return ShardCondition(.noLeader, "it waits \(wait)", for: pause)
    }
    guard let pause else {
      return shard.record.isBusy ? ShardCondition(.change, progress, for: age) : nil
    }
    guard shard.kind == .reported else {
      return ShardCondition(pause < ElectorTime.pause ? .change : .noLeader, progress, for: pause)
    }
    // A registered host that has not found this leader of the control plane yet does so, or
    // expires.
    let isOnItsWay =
      elector.hasHost(leader.node) && elector.hosts.nodes[leader.node]?.process == nil
    let isKnown = pause >= ElectorTime.pause && !isOnItsWay
    return ShardCondition(
      isKnown ? .noLeader : .change, "no replica reports that it leads", for: pause,
      advice: isKnown ? "look at the engines on \(shard.voters.map(\.node).names)" : nil)
  }

  /// The stage of the change, and what it waits for.
  private var progress: String { shard.record.summary + (wait.map { "; it waits \($0)" } ?? "") }

  /// Nil also on a member that does not lead, which has no reports.
  private var wait: Cause? {
    var choice = LeaderRanking(state, settings: elector.settings)
    guard elector.tracker.shards[shard.key] != nil,
      case .wait(let cause) = verdict(choosing: &choice)
    else { return nil }
    return cause
  }
}

extension SickReplica {
  /// Nil if the replica's own report says more.
  fileprivate var condition: ShardCondition? {
    switch kind {
    case .failed, .silent: nil
    case .behind:
      ShardCondition(
        .voterBehind, "\(node) is behind, and makes no progress", for: duration,
        advice: "look at the disk and the network of \(node)")
    case .opening, .busy:
      ShardCondition(
        .voterBehind, "\(node) \(kind.rawValue)", for: duration,
        advice: "wait: it counts again once it is done")
    case .restarting:
      ShardCondition(
        .unstableNode, "\(node) restarts or falls silent again and again", for: duration,
        advice: "read the log of \(node), or: aionctl nodes drain \(node)")
    }
  }
}
