import AionCatalog
import AionModel
import AionRaft

/// The shards that have a replica on one node. A command that takes a replica away need not name
/// the node.
struct NodeShards {
  private let node: NodeID
  private var shards: Set<ShardKey> = []
  private var names = NodeNames()

  init(on node: NodeID) { self.node = node }

  mutating func begin(with state: ClusterSnapshot) {
    var found: Set<ShardKey> = []
    state.forEachRecord { [node] record in
      guard case .shard(let shard) = record, shard.placement(on: node) != nil else { return }
      found.insert(shard.key)
    }
    shards = found
  }

  /// - Parameter applied: The commands and their outcome; nil if the outcome is unknown. The
  ///   commands of a committed entry then count as carried out.
  /// - Returns: Whether the entry proposes to take a replica off the node.
  mutating func take(
    _ entry: Entry, _ fate: Fate, applied: (CommandBatch, BatchOutcome)?
  ) -> Bool {
    guard case .command(let bytes) = entry.payload,
      let batch = applied?.0 ?? (try? CommandBatch(decoding: bytes, names: &names))
    else { return false }
    var isMade = fate != .overwritten
    if case .failure? = applied?.1 { isMade = false }
    var takesReplica = false
    for command in batch.commands {
      let (added, removed) = change(by: command)
      takesReplica = takesReplica || !removed.isEmpty
      guard isMade else { continue }
      shards.subtract(removed)
      if let added { shards.insert(added) }
    }
    return takesReplica
  }

  private func change(by command: Command) -> (added: ShardKey?, removed: [ShardKey]) {
    switch command {
    case .upsertShard(let shard): change(of: shard.key, isHere: shard.placement(on: node) != nil)
    case .updatePlacement(let key, let placements, _):
      change(of: key, isHere: placements.contains { $0.node == node })
    case .removeShard(let key): change(of: key, isHere: false)
    case .removeShards(let table): (nil, Array(shards.filter { $0.table == table }))
    case .dropDatabase(let id): (nil, Array(shards.filter { $0.database == id }))
    default: (nil, [])
    }
  }

  private func change(of key: ShardKey, isHere: Bool) -> (added: ShardKey?, removed: [ShardKey]) {
    isHere ? (key, []) : (nil, shards.contains(key) ? [key] : [])
  }
}

extension Command {
  var mayRemoveReplica: Bool {
    switch self {
    case .upsertShard, .updatePlacement, .removeShard, .removeShards, .dropDatabase: true
    default: false
    }
  }
}
