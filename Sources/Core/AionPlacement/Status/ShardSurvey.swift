package import AionCatalog
package import AionModel

/// The problems of shards, from the catalog and from the observations of the leader of the control
/// plane.
package struct ShardSurvey {
  private let state: ClusterSnapshot
  private let watch: ClusterWatch
  private let observed: ClusterObservations
  private let stalls: [ReplicaCatchupKey: ClusterWatch.Stall]
  private let facts: ShardJudge.Facts

  /// The most stalled learners that `warnings` names.
  private static let namedLimit = 5
  static let pauseNotice =
    "maintenance is paused, and only failover goes on; run aionctl maintenance resume"

  /// - Parameter watch: The leader's; on another member, a new one.
  package init(of state: ClusterSnapshot, by watch: ClusterWatch) {
    self.state = state
    self.watch = watch
    observed = watch.observations(in: state)
    stalls = watch.stalls(in: state)
    facts = ShardJudge.Facts(state.nodes(), lost: watch.lostNodes)
  }

  /// The problems of one shard that only the leader of the control plane can know.
  private struct Observed {
    var isLeaderSuspect = false
    var suspects: [String] = []
    var unneeded: [NodeID] = []
    var stalled: [String] = []
  }

  /// The counts. Beside `totals`, it looks only at shards with learners or suspect replicas.
  package mutating func health(with totals: ReplicationTotals) -> ShardHealth {
    let shards = totals.shards
    var health = ShardHealth()
    health.total = shards.all
    health.withoutLeader = shards.withLeaderDown
    health.withoutQuorum = shards.all - shards.withLiveQuorum
    health.underReplicated = shards.withoutAllVotersLive
    health.badlySpread = shards.badlySpread
    health.stuck = shards.withoutNode
    health.overReplicated = shards.overReplicated
    var stalled: [String] = []
    survey(watchedShards()) { shard, found, judge in
      if found.isLeaderSuspect { health.withoutLeader += 1 }
      health.suspectReplicas += found.suspects.count
      health.unneededLearners += found.unneeded.count
      guard !found.stalled.isEmpty else { return }
      if !judge.findings(of: ReplicaNodes(shard.placements)).lacksNode { health.stuck += 1 }
      stalled += found.stalled.map { "\(shard.key): \($0)" }
    }
    let nodes = state.nodes()
    if nodes.areManySilent {
      health.withheldNodes = nodes.count(where: \.isSilent)
      health.warnings.append(
        "\(health.withheldNodes) of \(nodes.count) nodes are silent, so none of their replicas is "
          + "replaced; bring them back, or mark those that are lost: aionctl nodes mark NODE down")
    }
    if state.isMaintenancePaused {
      health.warnings.append(Self.pauseNotice)
    }
    health.warnings += stalled.prefix(Self.namedLimit)
    return health
  }

  /// Those of these shards that have problems.
  package mutating func problems(among shards: [ShardDescriptor]) -> [ShardProblems] {
    var all: [ShardProblems] = []
    survey(shards) { shard, found, judge in
      let problems =
        words(for: shard, isLeaderSuspect: found.isLeaderSuspect, by: &judge) + found.suspects
        + found.stalled.map { "stuck: \($0)" }
        + found.unneeded.map { "learner \($0) is not needed" }
      if !problems.isEmpty { all.append(ShardProblems(shard, problems)) }
    }
    return all.sorted { $0.shard.key < $1.shard.key }
  }

  private func words(
    for shard: ShardDescriptor, isLeaderSuspect: Bool, by judge: inout ShardJudge
  ) -> [String] {
    let findings = judge.findings(of: ReplicaNodes(shard.placements))
    let (tally, factor) = (findings.tally, judge.nodes.policy.replicationFactor)
    var words: [String] = []
    if !tally.isLeaderLive || isLeaderSuspect { words.append("no leader") }
    if !tally.hasLiveQuorum { words.append("no quorum") }
    if tally.liveVoters < factor {
      words.append("under-replicated: \(tally.liveVoters) of \(factor) voters live")
    }
    if tally.voters > factor {
      words.append("over-replicated: \(tally.voters) of \(factor) voters")
    }
    if findings.isBadlySpread { words.append("badly spread") }
    if findings.lacksNode { words.append("stuck: no node can take another voter") }
    return words
  }

  /// The shards that have learners, or replicas that may be suspect.
  private func watchedShards() -> [ShardDescriptor] {
    var keys = Set(watch.learners.byNode.values.flatMap(\.keys))
    var fallen: Set<NodeID> = []
    for (id, node) in observed.nodes {
      keys.formUnion(node.fallenFrom.shards.keys)
      for case .own(let shard) in node.gaps.keys { keys.insert(shard) }
      if node.fallenFrom.applied != nil || node.gaps[.common] != nil { fallen.insert(id) }
    }
    guard !fallen.isEmpty else { return keys.compactMap { state.shard($0) } }
    return state.shards().filter { shard in
      keys.contains(shard.key) || shard.placements.contains { fallen.contains($0.node) }
    }
  }

  /// Calls `body` for each shard, with a judge by the shard's policy.
  private func survey(
    _ shards: [ShardDescriptor], _ body: (ShardDescriptor, Observed, inout ShardJudge) -> Void
  ) {
    let load = Dictionary(uniqueKeysWithValues: state.replicaCounts())
    for group in StoredRules(state).groups(of: shards, watch.rules.policy) {
      var judge = ShardJudge(facts, policy: group.rules)
      var pass = ReplicaPass(
        group, on: state.nodes(), load: load, options: watch.rules.options, observed: observed)
      for (index, shard) in pass.table.shards.enumerated() {
        body(shard, observe(index, in: &pass), &judge)
      }
    }
  }

  private func observe(_ shard: Int, in pass: inout ReplicaPass) -> Observed {
    var found = Observed()
    let ids = pass.nodes.ids
    if pass.table[shard].contains(where: { pass.nodes.mayBeSuspect($0.node) }) {
      let positions = pass.table.positions(of: shard)
      found.isLeaderSuspect = positions.isLeaderSuspect
      found.suspects = positions.reports.compactMap { report in
        guard report.isSuspect || (report.replica.isLeader && found.isLeaderSuspect) else {
          return nil
        }
        return report.fall.map { "\(ids[report.replica.node]) may have lost data: \($0)" }
      }
    }
    let unneeded = pass.unneededLearners(of: shard)
    found.unneeded = unneeded.map { ids[$0] }
    for learner in pass.table[shard] where !learner.isVoting && !unneeded.contains(learner.node) {
      guard let stall = stalls[pass.key(of: learner.node, in: shard)] else { continue }
      let cause =
        stall.isReported
        ? ""
        : "; it or its leader reports no position: once it has the data, run aionctl "
          + "maintenance DATABASE --apply --caught-up \(ids[learner.node])"
      let seconds = stall.duration.components.seconds
      found.stalled.append(
        "learner \(ids[learner.node]) has made no progress for \(seconds) s\(cause)")
    }
    return found
  }
}
