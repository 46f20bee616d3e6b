package import AionCatalog
package import AionModel

/// The shards that are known to have a replica on one node. A command that takes a replica away
/// need not name the node.
package struct NodeShards: Sendable {
  package let node: NodeID
  private var shards: Set<ShardKey> = []

  package init(on node: NodeID) { self.node = node }

  package mutating func begin(at state: ClusterSnapshot) {
    shards = []
    for shard in state.shards() where shard.placement(on: node) != nil { shards.insert(shard.key) }
  }

  /// Whether the command names the node, or changes a shard that is on it before the command.
  package func isConcerned(by command: Command) -> Bool {
    if command.concerns(node) { return true }
    switch command {
    case .upsertShard(let shard): return shards.contains(shard.key)
    case .updatePlacement(let key, _, _), .transferLeadership(let key, _), .removeShard(let key):
      return shards.contains(key)
    case .removeShards, .dropDatabase: return shards.contains { command.concerns($0) }
    default: return false
    }
  }

  /// Follows a command that was not refused.
  package mutating func apply(_ command: Command) {
    switch command {
    case .upsertShard(let shard): place(shard.key, on: shard.placements)
    case .updatePlacement(let key, let placements, _): place(key, on: placements)
    case .transferLeadership(let key, let leader) where leader == node: shards.insert(key)
    case .removeShard(let key): shards.remove(key)
    case .removeShards, .dropDatabase: shards = shards.filter { !command.concerns($0) }
    default: break
    }
  }

  private mutating func place(_ key: ShardKey, on placements: [ShardPlacement]) {
    if placements.contains(where: { $0.node == node }) {
      shards.insert(key)
    } else {
      shards.remove(key)
    }
  }
}
