package import AionModel

/// What one log entry has changed. The state machine notes it while it writes the records, so no
/// command can be left out. Filters go by it.
package struct ChangeSummary: Sendable {
  /// In the order of the writes. One may occur several times.
  package fileprivate(set) var topics: [Topic] = []
  /// The changed entries of metadata, also those that have no topic of their own.
  package fileprivate(set) var entryCount = 0
  /// The bytes of the keys and values in `topics`.
  fileprivate var entryBytes = 0

  /// About the memory that it keeps alive.
  var size: ByteCount { ByteCount(entryBytes + topics.count * MemoryLayout<Topic>.stride) }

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
    case manyEntries(DatabaseID)
  }
}

/// Collects the summary of a batch, and keeps its size in proportion to the batch. One command can
/// change a million records.
struct SummaryDraft: Sendable {
  private(set) var summary = ChangeSummary()
  var commandCount = 0
  /// Only a long summary is worth the search for repeated topics.
  private var distinct: Set<ChangeSummary.Topic>?

  /// A table, and the nodes of three replicas.
  private static var topicsOfShard: Int { 4 }
  /// The entries and the tables that are named, besides one for each command.
  private static var furtherRecords: Int { 1_024 }

  @inline(__always)
  mutating func note(_ topic: ChangeSummary.Topic) {
    guard summary.topics.count < Self.topicsOfShard * (commandCount + 1) else {
      return noteOnce(topic)
    }
    summary.topics.append(topic)
  }

  /// Both lists are sorted by node, and mostly have the same nodes.
  mutating func note(_ table: TableKey, from old: [ShardPlacement], to new: [ShardPlacement]) {
    if summary.topics.isEmpty {
      summary.topics = Array(unsafeUninitializedCapacity: 1 + new.count) { topics, count in
        topics.initializeElement(at: 0, to: .table(table))
        for place in new.indices {
          topics.initializeElement(at: place + 1, to: .node(new[place].node))
        }
        count = 1 + new.count
      }
    } else {
      note(.table(table))
      for place in new.indices { note(.node(new[place].node)) }
    }
    for place in old.indices where place >= new.count || old[place].node != new[place].node {
      note(.node(old[place].node))
    }
  }

  /// The limits leave room for all entries that a batch names itself.
  mutating func note(key: [UInt8], value: [UInt8]?, in database: DatabaseID) {
    summary.entryCount += 1
    let bytes = summary.entryBytes + key.count + (value?.count ?? 0)
    guard summary.entryCount <= commandCount + Self.furtherRecords,
      bytes <= Limits.commandBatchLength.bytes
    else { return noteOnce(.manyEntries(database)) }
    summary.entryBytes = bytes
    summary.topics.append(.entry(key: key, value: value, database))
  }

  @inline(never)
  private mutating func noteOnce(_ topic: ChangeSummary.Topic) {
    guard summary.topics.last != topic, distinct?.contains(topic) != true else { return }
    if case .table(let key) = topic, distinct?.count ?? 0 > commandCount + Self.furtherRecords {
      return noteOnce(.wholeDatabase(key.database))
    }
    if distinct?.insert(topic) == nil { distinct = [topic] }
    summary.topics.append(topic)
  }
}
