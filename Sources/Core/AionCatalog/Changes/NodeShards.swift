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
    return switch command.subjects.replicas {
    case .placed(let key, _, _), .led(let key, _), .removed(let key): shards.contains(key)
    case .removedTable(let table): shards.contains { $0.table == table }
    case .removedDatabase(let id): shards.contains { $0.database == id }
    case nil: false
    }
  }

  /// Follows a command that was not refused.
  package mutating func apply(_ command: Command) {
    switch command.subjects.replicas {
    case .placed(let key, let placements, _) where placements.contains(where: { $0.node == node }):
      shards.insert(key)
    case .placed(let key, _, _), .removed(let key): shards.remove(key)
    case .led(let key, let leader): if leader == node { shards.insert(key) }
    case .removedTable(let table): shards = shards.filter { $0.table != table }
    case .removedDatabase(let id): shards = shards.filter { $0.database != id }
    case nil: break
    }
  }
}
