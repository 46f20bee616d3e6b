import AionCatalog
import AionModel

extension Elector {
  /// Takes time for all shards, so only tests and simulators call it.
  package func checkInvariants() {
    guard !isBehind else { return viewing(state, at: start).checkInvariants() }
    var placed: [NodeID: Set<ShardKey>] = [:]
    for shard in state.shards().compactMap({ state.hostedShard($0.key) }) {
      for replica in shard.present { placed[replica.node, default: []].insert(shard.key) }
      precondition(
        tracker.shards[shard.key] != nil || !needsTracking(shard), "\(shard.key) is not tracked")
    }
    for shard in state.keptShards() {
      for replica in shard.present { placed[replica.node, default: []].insert(shard.key) }
    }
    for (key, tracked) in tracker.shards.elements {
      precondition(state.hostedShard(key) != nil, "\(key) is tracked, and does not exist")
      let revision = tracked.stage.revision
      precondition(revision <= state.applied, "revision \(revision) passed \(state.applied)")
    }
    // A basic host deletes the copies that a complete answer omits.
    let sent = backlog.index?.byNode.mapValues { Set($0.keys) } ?? [:]
    precondition(sent == placed, "the nodes are sent \(sent), and have \(placed)")
    let stopping = state.stoppingNodes()
    precondition(stops.reserved == stopping, "\(stops.reserved) are reserved, not \(stopping)")
    hosts.checkInvariants(at: state.applied)
  }
}

extension Elector {
  /// The shards that have a step to take, and that nothing is about to wake. There should be none.
  /// A wait for a better leader also depends on the health of nodes, and has that long to end.
  package func oversleepingShards(at now: Instant) -> [String] {
    guard isReady, !state.awaitsConfirmation else { return [] }
    let end = now + ElectorTime.betterLeader + ElectorTime.alarm
    var choice = LeaderRanking(state, settings: settings)
    return tracker.shards.elements.compactMap { key, _ in
      guard tracker.schedule.isAsleep(key, through: end), let judge = judge(of: key, at: now),
        !window.holdsBack(judge.shard)
      else { return nil }
      return switch judge.verdict(choosing: &choice) {
      case .step(let action): "\(key): \(action)"
      case .seal(_, let reason): "\(key): \(reason)"
      case .wait, .rest: nil
      }
    }
  }
}
