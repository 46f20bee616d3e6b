import AionCatalog
import AionModel

extension Elector {
  /// Takes time for all shards, so only tests and simulators call it.
  package func checkInvariants() {
    var placed: [NodeID: Set<ShardKey>] = [:]
    for shard in state.shards().compactMap({ state.hostedShard($0.key) }) {
      for replica in shard.present { placed[replica.node, default: []].insert(shard.key) }
      precondition(shards[shard.key] != nil || !needsTracking(shard), "\(shard.key) is not tracked")
    }
    for shard in state.keptShards() {
      for replica in shard.present { placed[replica.node, default: []].insert(shard.key) }
    }
    for (key, tracked) in shards {
      precondition(state.hostedShard(key) != nil, "\(key) is tracked, and does not exist")
      let revision = tracked.stage.revision
      precondition(revision <= state.applied, "revision \(revision) passed \(state.applied)")
    }
    for (id, node) in nodes {
      // A host of release 0.3.0 deletes the copies that a complete answer omits.
      let own = placed.removeValue(forKey: id) ?? []
      precondition(node.shards == own, "\(id) is sent \(node.shards), and has \(own)")
      let known = node.process?.known ?? .zero
      precondition(known <= state.applied, "version \(known) of \(id) passed \(state.applied)")
      precondition(node.floor <= state.applied, "floor \(node.floor) passed \(state.applied)")
    }
    precondition(placed.isEmpty, "\(placed.keys) have replicas, and are not tracked")
  }
}
