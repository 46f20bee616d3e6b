package import AionCatalog
package import AionModel

extension Elector {
  /// The nodes that are the last choice for leaders and new replicas.
  package func unstableNodes(at now: Instant) -> Set<NodeID> {
    Set(nodes.keys.filter { isUnstable($0, at: now) && state.node($0) != nil })
  }

  /// Those, and the nodes that were slow a moment ago. Planners move nothing to them for balance.
  package func avoidedNodes(at now: Instant) -> Set<NodeID> {
    unstableNodes(at: now).union(nodes.filter { $0.value.health.looksSlow(at: now) }.keys)
  }

  func isUnstable(_ node: NodeID, at now: Instant) -> Bool {
    nodes[node]?.health.isUnstable(at: now) == true
  }

  /// Nil unless the node's last processes were all short-lived, and the present one is young.
  func restartLoopStart(of node: NodeID) -> Instant? {
    guard let start = nodes[node]?.health.restartLoopStart else { return nil }
    return process(of: node)?.isYoung == true ? start : nil
  }

  /// The nodes that look slow, if they are at least two and more than a third. The cause is then
  /// more likely the load, and copying would add to it.
  package func overloadedNodes(at now: Instant) -> [NodeID] {
    let hosts = nodes.filter { hasHost($0.key) }
    let slow = hosts.filter { $0.value.health.looksSlow(at: now) }.keys.sorted()
    return slow.count >= 2 && slow.count * 3 > hosts.count ? slow : []
  }

  /// The shards that may have a sick replica.
  private var suspectedShards: Set<ShardKey> {
    var keys = Set(shards.elements.lazy.filter(\.value.hasComplaints).map(\.key))
    for node in restartingNodes { keys.formUnion(shards(on: node)) }
    return keys
  }

  var restartingNodes: [NodeID] {
    nodes.compactMap { id, node in
      node.health.restartLoopStart == nil || restartLoopStart(of: id) == nil ? nil : id
    }
  }

  /// Whether `learners` and `replicasToReplace` would keep heartbeats waiting.
  package var isCrowded: Bool {
    restartingNodes.reduce(shards.count) { $0 + state.placementCount(on: $1) } > rules.workLimit
  }

  /// The sick replicas that the planners are to replace.
  ///
  /// - Parameters:
  ///   - limit: For those that are behind, or keep restarting.
  ///   - attempts: The learners of a shard that were given up. Each doubles the time of the next.
  ///   - earlier: The last result. Those replicas stay due until a process has run well for a
  ///     while. Otherwise each restart of their node would begin the copying anew.
  package func replicasToReplace(
    after limit: Duration, attempts: (ShardKey) -> Int, earlier: [ShardKey: [NodeID]],
    at now: Instant
  ) -> [ShardKey: [NodeID]] {
    let isOverloaded = !overloadedNodes(at: now).isEmpty
    var due: [ShardKey: [NodeID]] = [:]
    for key in suspectedShards.union(earlier.keys) where !state.awaitsConfirmation {
      guard let judge = judge(of: key, at: now) else { continue }
      let known = (earlier[key] ?? []).filter { judge.shard.replica(on: $0) != nil }
      var found = Set(known.filter { process(of: $0)?.isYoung != false })
      for sick in judge.sickReplicas where sick.kind != .busy && !(sick.isSlow && isOverloaded) {
        let time = [.failed, .silent].contains(sick.kind) ? rules.replaceFailedAfter : limit
        let isVoter = judge.shard.voters.contains { $0.node == sick.node }
        let isDue = sick.standstill >= time * (isVoter ? 1 : 1 << min(attempts(key), 8))
        if isDue || known.contains(sick.node) { found.insert(sick.node) }
      }
      if !found.isEmpty { due[key] = found.sorted() }
    }
    return due
  }

  /// Runs for each shard about once a second.
  mutating func reviewHealth(of keys: [ShardKey], at now: Instant) {
    var slow: Set<NodeID> = []
    var stalled: [ShardKey] = []
    var failing: Set<NodeID> = []
    for key in keys where shards[key]?.hasComplaints == true {
      guard let judge = judge(of: key, at: now) else { continue }
      if let stall = judge.stall, !judge.isExplainedByWork(stalledFor: stall.duration) {
        slow.insert(judge.leader.node)
      }
      if judge.granteeReport?.stalledSince != nil { stalled.append(key) }
      for sick in judge.sickReplicas where !sick.isAtWork {
        if sick.isSlow { slow.insert(sick.node) }
        if sick.duration >= rules.replaceFailedAfter / 2 { failing.insert(sick.node) }
      }
    }
    for key in stalled { histories[key]?.lastTrouble = now }
    for node in slow { nodes[node]?.health.lastSlow = now }
    for node in failing { nodes[node]?.health.noteIncident(at: now) }
  }

  mutating func forgetOldHistories(at now: Instant) {
    histories = histories.filter { now - $0.value.lastTrouble < ElectorTime.failureMemory }
  }

  /// Only a committed change counts, because a step may be proposed many times.
  mutating func remember(_ event: ShardEvent, of old: HostedShard, at now: Instant) {
    let key = event.shard
    // After a stall, it may be the target that takes no entries.
    if case .sealed(let cause) = event.kind, case .revoked(let target) = old.record.stage,
      cause != .stalled, target != old.leader.node
    {
      shards[key]?.intendedLeader = target
    }
    switch event.kind {
    case .sealed(.stalled):
      let report = shards[key]?[event.leader]?.report
      let position = report?.stall == .unproven ? report?.position : nil
      histories[key, default: LeaderHistory(at: now)].noteStall(
        of: old.leader, unprovenAt: position, at: now)
      shards[key]?.unconfirmedSince = now
      nodes[event.leader]?.health.lastSlow = now
      nodes[event.leader]?.health.noteIncident(at: now)
    case .sealed(.engine), .sealed(.handOver):
      histories[key, default: LeaderHistory(at: now)].noteFailure(of: old.leader, at: now)
      nodes[event.leader]?.health.noteIncident(at: now)
    case .sealed(.newProcess), .sealed(.nodeDown):
      // Each grant makes it the furthest voter again, so a crash loop would keep the shard.
      guard old.record.isWithoutGrant || nodes[event.leader]?.health.restartLoopStart != nil else {
        return
      }
      histories[key, default: LeaderHistory(at: now)].noteEnd(of: old.leader, at: now)
    case .failedOver:
      let refutes = shards[key]?.proposed?.refutesStall == true
      histories[key]?.noteGrant(refutesStall: refutes)
      shards[key]?.wishedLeader = nil
      shards[key]?.intendedLeader = nil
      if shards[key]?.unconfirmedSince != nil { shards[key]?.unconfirmedSince = now }
    case .gaveUp:
      // Otherwise the planners would offer it the shard again at each pass.
      guard case .placements(let wanted)? = old.record.goal,
        let target = wanted.first(where: { $0.role == .leader })?.node, target != old.leader.node
      else { return }
      nodes[target]?.health.noteIncident(at: now)
    case .sealed, .handedOver, .elected: break
    }
  }

  /// Makes the node the first choice of the shard's next failover.
  ///
  /// - Returns: The seal; nil if the shard is sealed already, or the node leads it.
  package mutating func failOver(
    _ key: ShardKey, to node: NodeID, at now: Instant
  ) throws(ClusterError) -> Command? {
    guard let judge = judge(of: key, at: now), case let shard = judge.shard, shard.kind == .granted
    else {
      throw Refusals.invalidArgument(
        "the leadership of shard \(key) is not granted; leave out force")
    }
    if state.awaitsConfirmation || shard.record.guards.isWithheld { throw Refusals.unconfirmed(()) }
    guard shard.record.sibling == nil else { throw Refusals.shardBusy((key, shard.record.words)) }
    guard let replica = shard.replica(on: node) else { throw .notAReplica(key, node) }
    guard shard.voters.contains(replica) else { throw .notAVoter(key, node) }
    guard hasHost(node) else { throw .nodeDown(node) }
    guard node != shard.leader.node || shard.record.isWithoutGrant else { return nil }
    guard judge.answers(replica), shard.isMajority(judge.answers) else {
      throw Refusals.invalidArgument(
        "a failover needs \(node) and a majority to answer; see aionctl shards why \(key)")
    }
    var tracked = judge.tracked
    defer { shards[key] = tracked }
    tracked.wishedLeader = node
    tracked.stage.seen = shard.record.seal == nil ? now : tracked.stage.seen
    guard shard.record.seal == nil else { return nil }
    let step = ShardStep(
      .seal(reason: "an operator wants \(node) to lead"), of: key, at: shard.record.revision)
    tracked.proposed = ProposedStep(step: step, sealCause: .asked)
    return .advanceShard(step)
  }
}

extension TrackedNode.Process {
  fileprivate var isYoung: Bool { lastHeard - since < ElectorTime.shortLife }
}
