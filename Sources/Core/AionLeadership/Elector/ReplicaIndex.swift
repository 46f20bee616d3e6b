package import AionCatalog
package import AionModel

/// Shards in the order of their keys. A copy costs nothing, also when the original changes later.
package typealias ShardSet = OrderedTree<ShardKey, Void>

extension ShardSet {
  package var keys: some Sequence<ShardKey> { elements.lazy.map(\.key) }

  package mutating func insert(_ key: ShardKey) { updateValue((), forKey: key) }
}

/// The hosted shards with a replica on each node, kept and withheld ones included.
struct ReplicaIndex: Sendable {
  private(set) var byNode: [NodeID: ShardSet]

  subscript(node: NodeID) -> ShardSet { byNode[node] ?? ShardSet() }

  /// Takes time for the shards that have changed.
  mutating func follow(from old: ClusterSnapshot, to new: ClusterSnapshot) {
    var keys = new.differences(of: KeptRecord.self, since: old).compactMap {
      ($1 ?? $0)?.shard?.key
    }
    for (before, after) in new.differences(of: ShardDescriptor.self, since: old) {
      guard let key = (after ?? before)?.key else { continue }
      let hasSameNodes = (before?.placements ?? []).elementsEqual(after?.placements ?? []) {
        $0.node == $1.node
      }
      if !hasSameNodes { keys.append(key) }
    }
    for (before, after) in new.differences(of: TableDescriptor.self, since: old)
    where before?.leadership != after?.leadership {
      guard let table = (after ?? before)?.key else { continue }
      keys += new.run(of: table).lazy.map(\.key)
    }
    for key in keys {
      for node in old.assignedNodes(of: key) {
        byNode[node]?.removeValue(forKey: key)
        if byNode[node]?.isEmpty == true { byNode[node] = nil }
      }
      for node in new.assignedNodes(of: key) { byNode[node, default: ShardSet()].insert(key) }
    }
  }
}

extension ClusterSnapshot {
  /// The nodes with a replica of a hosted shard, also if its table is dropped and kept.
  func assignedNodes(of key: ShardKey) -> [NodeID] {
    let live = leadership(of: key.table) == .recorded ? nil : shard(key)
    return (live ?? keptShard(key)?.shard)?.placements.map(\.node) ?? []
  }
}
