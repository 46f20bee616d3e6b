package import AionModel

/// What one log entry has changed. The state machine notes it while it writes the records, so no
/// command can be left out. Filters go by it.
package enum ChangeSummary: Sendable {
  case nothing
  // Most writes change one record. These two share its memory, and so allocate none.
  /// A shard that has left no node.
  case shard(TableKey, [ShardPlacement])
  case entry(key: [UInt8], value: [UInt8]?, DatabaseID)
  /// `entryBytes` are those of the keys and values among the topics.
  case list([Topic], entryCount: Int, entryBytes: Int)

  /// In the order of the writes. One may occur several times.
  package var topics: [Topic] {
    switch self {
    case .nothing: []
    case .shard(let table, let placements): [.table(table)] + placements.map { .node($0.node) }
    case .entry(let key, let value, let database): [.entry(key: key, value: value, database)]
    case .list(let topics, _, _): topics
    }
  }

  /// The changed entries of metadata, also those that have no topic of their own.
  var entryCount: Int {
    switch self {
    case .nothing, .shard: 0
    case .entry: 1
    case .list(_, let count, _): count
    }
  }

  /// About the memory that it keeps alive.
  package var size: ByteCount {
    switch self {
    case .nothing: .zero
    case .shard(_, let placements):
      ByteCount(placements.count * MemoryLayout<ShardPlacement>.stride)
    case .entry(let key, let value, _): ByteCount(key.count + (value?.count ?? 0))
    case .list(let topics, _, let bytes):
      ByteCount(bytes + topics.count * MemoryLayout<Topic>.stride)
    }
  }

  package enum Topic: Hashable, Sendable {
    /// Its record, one of its shards, or a transaction on one.
    case table(TableKey)
    /// One of its records, or a shard that had or has a replica on it.
    case node(NodeID)
    /// Its own record, or its policy.
    case database(DatabaseID)
    /// Concerns every watcher of anything in it, as its drop does.
    case wholeDatabase(DatabaseID)
    /// An entry of metadata. The value is nil after a deletion.
    case entry(key: [UInt8], value: [UInt8]?, DatabaseID)
    /// More entries than a summary holds. Their watchers must list them again.
    case manyEntries(DatabaseID, prefix: [UInt8] = [])
  }
}
