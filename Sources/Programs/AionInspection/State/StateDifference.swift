package import AionCatalog
import AionModel

/// A record that differs between two states; nil for a state that lacks it.
package struct RecordChange: Sendable {
  package var before: CatalogRecord?
  package var after: CatalogRecord?
}

extension ClusterSnapshot {
  /// Calls `body` for each difference from another state, in the order of the records. Sessions are
  /// left out, because every write of a client changes them.
  package func forEachChange(
    to other: ClusterSnapshot, _ body: (RecordChange) throws -> Void
  ) rethrows {
    try databaseRecords.merge(other.databaseRecords, { .database($1.record) }, body)
    try roleRecords.merge(other.roleRecords, { .role($1.record) }, body)
    try nodeRecords.merge(other.nodeRecords, { .node($1.record) }, body)
    try shardRecords.merge(other.shardRecords, { .shard($1.shard($0)) }, body)
    try txnRecords.merge(other.txnRecords, { .txn($1.record) }, body)
  }

  /// Calls `body` for all records, in the order of a snapshot.
  package func forEachRecord(_ body: (CatalogRecord) throws -> Void) rethrows {
    for (_, database) in databaseRecords.elements { try body(.database(database.record)) }
    for (_, role) in roleRecords.elements { try body(.role(role.record)) }
    for (_, node) in nodeRecords.elements { try body(.node(node.record)) }
    for shard in shards() { try body(.shard(shard)) }
    for (_, txn) in txnRecords.elements { try body(.txn(txn.record)) }
    for (_, session) in sessionRecords.elements { try body(.session(session.record)) }
  }
}

extension OrderedTree where Value: Equatable {
  fileprivate func merge(
    _ other: OrderedTree, _ record: (Key, Value) -> CatalogRecord,
    _ body: (RecordChange) throws -> Void
  ) rethrows {
    var (left, right) = (elements.makeIterator(), other.elements.makeIterator())
    var (before, after) = (left.next(), right.next())
    while before != nil || after != nil {
      let isFirst = before.map { old in after.map { old.key < $0.key } ?? true } ?? false
      let isSecond = after.map { new in before.map { new.key < $0.key } ?? true } ?? false
      if let old = before, isFirst {
        try body(RecordChange(before: record(old.key, old.value), after: nil))
        before = left.next()
      } else if let new = after, isSecond {
        try body(RecordChange(before: nil, after: record(new.key, new.value)))
        after = right.next()
      } else if let old = before, let new = after {
        if old.value != new.value {
          try body(
            RecordChange(before: record(old.key, old.value), after: record(new.key, new.value)))
        }
        (before, after) = (left.next(), right.next())
      }
    }
  }
}
