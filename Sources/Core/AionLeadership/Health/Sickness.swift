import AionCatalog
import AionModel

/// What the complaints about one shard mean for its nodes, and for the planners.
struct Sickness {
  var slowNodes: [NodeID] = []
  var failingNodes: [NodeID] = []
  var isStalled = false
  /// The replicas that are to be replaced, ascending.
  var due: [NodeID] = []
}

extension ShardJudgement {
  /// Nil if all replicas do their part.
  var sickness: Sickness? {
    let earlier = elector.troubles.replicasToReplace[shard.key] ?? []
    guard tracked.hasComplaints || tracked.isNearRestartLoop || !earlier.isEmpty else { return nil }
    let replicas = sickReplicas
    var found = Sickness(isStalled: granteeReport?.stalledSince != nil)
    if let stall, !isExplainedByWork(stalledFor: stall.duration) { found.slowNodes = [leader.node] }
    for sick in replicas where !sick.isAtWork && tracked.hasComplaints {
      if sick.isSlow { found.slowNodes.append(sick.node) }
      if sick.duration >= rules.replaceFailedAfter / 2 { found.failingNodes.append(sick.node) }
    }
    found.due = due(among: replicas, after: earlier.filter { shard.replica(on: $0) != nil })
    return replicas.isEmpty && !found.isStalled && found.due.isEmpty ? nil : found
  }

  /// - Parameter earlier: They stay due until a process has run well for a while. Otherwise each
  ///   restart of their node would begin the copying anew.
  private func due(among replicas: [SickReplica], after earlier: [NodeID]) -> [NodeID] {
    var found = Set(earlier.filter { elector.process(of: $0)?.isYoung != false })
    for sick in replicas where sick.kind != .busy && !(sick.isSlow && elector.troubles.isOverloaded)
    {
      if earlier.contains(sick.node) || hasLasted(sick.standstill, patience(with: sick)) {
        found.insert(sick.node)
      }
    }
    return found.sorted()
  }

  /// Each learner that was given up doubles the time of the next, which may only be slow. An engine
  /// that has failed is not slow, so there only the attempts on the same node count.
  private func patience(with sick: SickReplica) -> Duration {
    let time =
      [.failed, .silent].contains(sick.kind) ? rules.replaceFailedAfter : rules.replaceAfter
    guard !shard.voters.contains(where: { $0.node == sick.node }) else { return time }
    let attempts = elector.troubles.failedLearners[shard.key]?.count {
      sick.kind != .failed || $0 == sick.node
    }
    return time * (1 << min(attempts ?? 0, 8))
  }
}
