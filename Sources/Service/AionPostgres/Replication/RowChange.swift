import AionCatalog
import AionModel

/// A row that one version of the state has and the one before it had not, or the other way round.
struct RowChange: Sendable {
  enum Action: String, Sendable { case insert, update, delete }

  var action: Action
  var table: PublishedTable
  /// As it is now; of a row that is gone only the key counts.
  var row: [SQLValue]

  /// How a row got from one version to the next; a row with another key is another row.
  static func changes(
    of table: PublishedTable, from old: [SQLValue]?, to new: [SQLValue]?
  ) -> [RowChange] {
    guard old != new else { return [] }
    let keyLength = table.relation.keyLength
    if let old, let new, old.prefix(keyLength) == new.prefix(keyLength) {
      return [RowChange(action: .update, table: table, row: new)]
    }
    return (old.map { [RowChange(action: .delete, table: table, row: $0)] } ?? [])
      + (new.map { [RowChange(action: .insert, table: table, row: $0)] } ?? [])
  }
}

extension ClusterSnapshot {
  /// What the tables of `Publication.catalog` have other than in an earlier version.
  func rowChanges(since older: ClusterSnapshot) -> [RowChange] {
    var changes: [RowChange] = []
    let add = { (table: PublishedTable, old: [SQLValue]?, new: [SQLValue]?) in
      changes += RowChange.changes(of: table, from: old, to: new)
    }
    for (old, new) in databases(since: older) { add(.databases, old?.row, new?.row) }
    for (old, new) in roles(since: older) { add(.roles, old?.row, new?.row) }
    for (old, new) in nodes(since: older) { add(.nodes, old?.row, new?.row) }
    for (old, new) in shards(since: older) {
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
  fileprivate var replicaRows: [NodeID: [SQLValue]] {
    Dictionary(placements.map { ($0.node, row(of: $0)) }) { $1 }
  }
}

extension Change {
  /// Its commands as rows of `changes`; none when it was refused.
  var rows: [[SQLValue]] {
    guard case .success = outcome else { return [] }
    return batch.commands.enumerated().map { number, command in
      [
        SQLValue(index.rawValue), SQLValue(number),
        proposedAt == .epoch ? .null : SQLValue(proposedAt), SQLValue(command.description),
      ]
    }
  }
}
