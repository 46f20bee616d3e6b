package import AionCatalog
package import AionModel

/// A row that differs between two versions of the state.
package struct RowChange: Sendable {
  package enum Action: String, Sendable { case insert, update, delete }

  package var action: Action
  package var table: PublishedTable
  /// The new values. For a deletion only the key matters.
  package var row: [SQLValue]

  /// A change of the key yields a deletion and an insertion.
  static func changes(
    of table: PublishedTable, from old: [SQLValue]?, to new: [SQLValue]?
  ) -> [RowChange] {
    guard old != new else { return [] }
    let keyLength = table.relation.keyLength
    if let old, let new, old.prefix(keyLength) == new.prefix(keyLength) {
      return [RowChange(action: .update, table: table, row: new)]
    }
    return (old.map { [RowChange(action: .delete, table: table, row: $0)] } ?? [])
      + (new.map { [table.insertion($0)] } ?? [])
  }
}

extension PublishedTable {
  fileprivate func insertion(_ row: [SQLValue]) -> RowChange {
    RowChange(action: .insert, table: self, row: row)
  }
}

extension ClusterSnapshot {
  /// All rows of `databases`, `roles` and `nodes`.
  package var insertionsWithoutShards: [RowChange] {
    databases().map(\.row).map(PublishedTable.databases.insertion)
      + roles().map(\.row).map(PublishedTable.roles.insertion)
      + nodes().map(\.row).map(PublishedTable.nodes.insertion)
  }

  /// The changes to the tables of `Publication.catalog` since an earlier version.
  package func rowChanges(since older: ClusterSnapshot) -> [RowChange] {
    var changes: [RowChange] = []
    let add = { (table: PublishedTable, old: [SQLValue]?, new: [SQLValue]?) in
      changes += RowChange.changes(of: table, from: old, to: new)
    }
    for (old, new) in differences(of: DatabaseDescriptor.self, since: older) {
      add(.databases, old?.row, new?.row)
    }
    for (old, new) in differences(of: ClusterRoleDescriptor.self, since: older) {
      add(.roles, old?.row, new?.row)
    }
    for (old, new) in differences(of: NodeDescriptor.self, since: older) {
      add(.nodes, old?.row, new?.row)
    }
    for (old, new) in differences(of: ShardDescriptor.self, since: older) {
      add(.shards, old?.row, new?.row)
      var before = old?.replicaRows ?? [:]
      for placement in new?.placements ?? [] {
        add(
          .replicas, before.removeValue(forKey: placement.node),
          new.map { $0.row(of: placement) })
      }
      for row in before.values.sorted(by: { SQLValue.precedes($0[3], $1[3]) }) {
        add(.replicas, row, nil)
      }
    }
    return changes
  }
}

extension ShardDescriptor {
  /// The shard's row, then the rows of its replicas.
  package var insertions: [RowChange] {
    [PublishedTable.shards.insertion(row)]
      + placements.map { PublishedTable.replicas.insertion(row(of: $0)) }
  }

  fileprivate var replicaRows: [NodeID: [SQLValue]] {
    Dictionary(placements.map { ($0.node, row(of: $0)) }) { $1 }
  }
}

extension Change {
  package var insertions: [RowChange] { rows.map(PublishedTable.changes.insertion) }

  /// The commands as rows of `changes`. A refused batch has none. Nor has a skipped expiry, whose
  /// words would say that its key has expired.
  var rows: [[SQLValue]] {
    guard case .success = outcome else { return [] }
    return batch.commands.enumerated().compactMap { number, command in
      guard outcome.ofCommand(at: number) != .skipped else { return nil }
      return [
        SQLValue(index.rawValue), SQLValue(number),
        proposedAt == .epoch ? .null : SQLValue(proposedAt), SQLValue(command.description),
      ]
    }
  }
}
