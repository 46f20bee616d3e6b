import AionCatalog
package import AionModel

/// A shard that would have no caught-up majority without some nodes.
package struct StopObstacle: Hashable, Sendable {
  package let shard: ShardKey
  /// Its other voters that do not count, each with the reason.
  package let reason: String
}

extension Elector {
  /// Whether the node's leaders are to move away.
  func isLeaving(_ node: NodeID) -> Bool {
    if state.host(of: node)?.stop != nil { return true }
    guard let process = hosts.nodes[node]?.process else { return false }
    return process.isLeaving && state.hostProcess(of: node) == process.registration
  }

  /// Has the hosts report the positions of all shards on these nodes, for the next seconds.
  package mutating func probe(_ nodes: [NodeID], at now: Instant) {
    stops.probe(nodes, at: now)
    renewProbes(at: now)
  }

  /// The shards that forbid a stop of the nodes, by the reports since `probe`. A shard with fewer
  /// than three voters never allows one.
  ///
  /// - Parameter keys: Nil for all shards on the nodes.
  package func obstacles(
    toStopOf stopping: [NodeID], among keys: [ShardKey]? = nil, at now: Instant
  ) -> [StopObstacle] {
    let keys = keys ?? Set(stopping.flatMap { shards(on: $0) }).sorted()
    let judging = ShardJudgement.Judging(self)
    return keys.compactMap { key in
      guard let judge = judge(of: key, by: judging, at: now), case let shard = judge.shard,
        shard.shard.placements.contains(where: { stopping.contains($0.node) })
      else { return nil }
      // The voters of tomorrow must keep their majority, too.
      if case .placements? = shard.record.goal {
        return StopObstacle(shard: key, reason: "its replicas are changing")
      }
      guard shard.voters.contains(where: { stopping.contains($0.node) }) else { return nil }
      let sick = judge.sickReplicas
      func lack(_ voter: ShardReplica) -> String? {
        if stopping.contains(voter.node) { return "is to stop" }
        if isLeaving(voter.node) { return "has a stop reserved" }
        if !state.isLive(voter.node) { return "is down" }
        if let own = sick.first(where: { $0.node == voter.node }) { return own.kind.rawValue }
        if voter == judge.leader, judge.stall != nil { return "is stalled" }
        return judge.isCaughtUp(voter) ? nil : "is not known to be caught up"
      }
      guard !shard.isMajority({ lack($0) == nil }) else { return nil }
      let reasons = shard.voters.compactMap { voter in lack(voter).map { "\(voter.node) \($0)" } }
      return StopObstacle(shard: key, reason: reasons.joined(separator: ", "))
    }
  }

  /// The hosted shards that these nodes still lead.
  package func leaderCount(on stopping: [NodeID]) -> Int {
    stopping.reduce(0) { count, node in
      count + shards(on: node).count { state.shard($0)?.leader?.node == node }
    }
  }

  /// - Returns: The command that ends the reservations whose time is over, if there are any.
  mutating func reviewStops(at now: Instant) -> [Command] {
    for node in stops.reserved { hosts.addIfUnknown(node, at: state.applied) }
    let over = stops.review(in: state, at: now)
    renewProbes(at: now)
    return over.isEmpty ? [] : [.reserveStop(over, for: nil)]
  }

  private mutating func renewProbes(at now: Instant) {
    for node in stops.announced where hosts.nodes[node]?.process?.isLeaving != true {
      stops.forgetShutdown(of: node)
    }
    let leaving = (stops.reserved.filter(hosts.nodes.keys.contains) + stops.announced).filter {
      isLeaving($0) && state.isLive($0) && state.replicaCounts(on: $0).leaders > 0
    }
    let (ended, begun) = stops.renewProbes(with: leaving, at: now)
    for node in ended { backlog.addShards(on: node, .skipFollowers) }
    guard !begun.isEmpty else { return }
    hosts.beginRound()
    for node in begun { backlog.addShards(on: node, .wakeHosts) }
    continueBacklog(atMost: rules.workLimit, at: now)
  }
}
