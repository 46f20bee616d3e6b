package import AionCatalog
package import AionModel

extension Elector {
  /// The nodes that are the last choice for leaders and new replicas.
  package func unstableNodes(at now: Instant) -> Set<NodeID> {
    Set(hosts.nodes.keys.filter { isUnstable($0, at: now) && state.node($0) != nil })
  }

  /// The nodes to which planners move nothing for balance: the unstable ones, and those with a
  /// replica that was slow within `ElectorTime.slowMemory`.
  package func avoidedNodes(at now: Instant) -> Set<NodeID> {
    unstableNodes(at: now).union(hosts.nodes.filter { $0.value.health.looksSlow(at: now) }.keys)
  }

  func isUnstable(_ node: NodeID, at now: Instant) -> Bool {
    hosts.nodes[node]?.health.isUnstable(at: now) == true
  }

  /// Nil unless the node's last processes were all short-lived, and the present one is young.
  func restartLoopStart(of node: NodeID) -> Instant? {
    guard let start = hosts.nodes[node]?.health.restartLoopStart else { return nil }
    return process(of: node)?.isYoung == true ? start : nil
  }

  /// The nodes that look slow, if they are at least two and more than a third. The cause is then
  /// more likely the load, and copying would add to it.
  package func overloadedNodes(at now: Instant) -> [NodeID] {
    let slow = hosts.nodes.compactMap { $1.health.looksSlow(at: now) && hasHost($0) ? $0 : nil }
    return slow.count >= 2 && slow.count * 3 > hosts.nodes.keys.count(where: hasHost)
      ? slow.sorted() : []
  }

  var restartingNodes: [NodeID] {
    hosts.nodes.compactMap { id, node in
      node.health.restartLoopStart == nil || restartLoopStart(of: id) == nil ? nil : id
    }
  }

  mutating func note(_ sickness: Sickness?, of key: ShardKey, at now: Instant) {
    if troubles.note(sickness, of: key, at: now) { outbox.promptPlanners() }
    guard let sickness else { return }
    for node in sickness.slowNodes { hosts.noteSlowness(of: node, at: now) }
    for node in sickness.failingNodes { hosts.noteIncident(on: node, at: now) }
  }

  mutating func checkUpIfDue(at now: Instant) {
    guard now >= troubles.nextCheckUp else { return }
    troubles.checkUp(isOverloaded: !overloadedNodes(at: now).isEmpty, at: now)
  }

  /// Only a committed change counts, because a step may be proposed many times.
  mutating func remember(_ event: ShardEvent, of old: HostedShard, at now: Instant) {
    let key = event.shard
    tracker.amend(key) { $0.note(event.kind, of: old, at: now) }
    switch event.kind {
    case .sealed(.stalled):
      let report = tracker.shards[key]?[event.leader]?.report
      let position = report?.stall == .unproven ? report?.position : nil
      troubles.addToHistory(of: key, at: now) {
        $0.noteStall(of: old.leader, unprovenAt: position, at: now)
      }
      hosts.noteSlowness(of: event.leader, at: now)
      hosts.noteIncident(on: event.leader, at: now)
    case .sealed(.engine), .sealed(.handOver):
      troubles.addToHistory(of: key, at: now) { $0.noteFailure(of: old.leader, at: now) }
      hosts.noteIncident(on: event.leader, at: now)
    case .sealed(.newProcess), .sealed(.nodeDown):
      // Each grant makes it the furthest voter again, so a crash loop would keep the shard.
      guard old.record.isWithoutGrant || hosts.nodes[event.leader]?.health.restartLoopStart != nil
      else {
        return
      }
      troubles.addToHistory(of: key, at: now) { $0.noteEnd(of: old.leader, at: now) }
    case .failedOver:
      guard troubles.histories[key] != nil else { return }
      let refutes = tracker.shards[key]?.proposed?.refutesStall == true
      troubles.addToHistory(of: key, at: now) { $0.noteGrant(refutesStall: refutes) }
    case .gaveUp:
      // Otherwise the planners would offer it the shard again at each pass.
      guard case .placements(let wanted)? = old.record.goal,
        let target = wanted.first(where: { $0.role == .leader })?.node, target != old.leader.node
      else { return }
      hosts.noteIncident(on: target, at: now)
    case .handedOver, .sealed, .elected: break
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
    let step = ShardStep(
      .seal(reason: "an operator wants \(node) to lead"), of: key, at: shard.record.revision)
    let seal = shard.record.seal == nil ? ProposedStep(step: step, sealCause: .asked) : nil
    track(shard, at: now) { $0.wish(for: node, by: seal, at: now) }
    return seal.map { .advanceShard($0.step) }
  }
}

extension TrackedNode.Process {
  var isYoung: Bool { lastHeard - since < ElectorTime.shortLife }
}
