import AionCatalog
package import AionModel

// Progress only ever makes the elector wait longer. It is kept apart from the reports, so it cannot
// count as a position or as an answer to a seal.
extension ShardJudgement {
  /// The part of this time for which none of the nodes has reported progress.
  func idleTime(of nodes: [NodeID], within time: Duration) -> Duration {
    nodes.reduce(time) { idle, node in
      guard let last = tracked.progress[node], last.process == state.hostProcess(of: node) else {
        return idle
      }
      return min(idle, now - last.time)
    }
  }

  func isBusy(_ node: NodeID) -> Bool {
    !hasLasted(idleTime(of: [node], within: ElectorTime.progress), ElectorTime.progress)
  }

  /// Whether a shard that has taken no writes for so long goes on waiting for these nodes.
  func awaitsWork(on nodes: [NodeID], after outage: Duration) -> Bool {
    nodes.contains(where: isBusy) && !hasLasted(outage, rules.busyTimeout)
  }

  /// Whether a stall is explained by work of the leader, or of voters that a successor would need
  /// just as well.
  func isExplainedByWork(stalledFor time: Duration) -> Bool {
    if awaitsWork(on: [leader.node], after: time) { return true }
    return granteeReport?.report.stall != .silent
      && awaitsWork(on: shard.voters.map(\.node), after: time)
      && !shard.isMajority { $0.node != leader.node && answers($0) && !isBusy($0.node) }
  }

  /// The time for which these learners have neither reported progress nor reached a new position.
  func standstill(of nodes: [NodeID]) -> Duration {
    let moved = nodes.compactMap { tracked[$0]?.advanced }.max().map { now - $0 }
    return idleTime(of: nodes, within: min(age, moved ?? age))
  }

  /// Such as "n4 is copying, 3.1 of 8 GiB".
  var activities: [String] {
    tracked.progress.filter { isBusy($0.key) && shard.replica(on: $0.key) != nil }
      .map { "\($0.key) is \($0.value.activity)" }.sorted()
  }
}

extension Elector {
  mutating func noteProgress(in request: HostRequest, by process: Registration, at now: Instant) {
    for (key, activity) in request.activities {
      guard let shard = state.hostedShard(key), shard.replica(on: request.node) != nil else {
        continue
      }
      track(shard, at: now) { $0.note(activity, on: request.node, by: process, of: shard, at: now) }
    }
  }

  /// What the replicas of a shard are busy with, in words.
  package func activities(of key: ShardKey, at now: Instant) -> [String] {
    tracker.shards[key]?.progress.isEmpty == false ? judge(of: key, at: now)?.activities ?? [] : []
  }

  /// The same for the first such shard that has a replica on this node.
  package func activity(near node: NodeID, at now: Instant) -> String? {
    for (key, tracked) in tracker.shards.elements
    where !tracked.progress.isEmpty && state.shard(key)?.placement(on: node) != nil {
      if let first = activities(of: key, at: now).first { return "\(key): \(first)" }
    }
    return nil
  }
}
