package import AionModel

/// A record in an earlier and in a later version of the state; nil if that version does not have
/// it.
package typealias Difference<Record> = (old: Record?, new: Record?)

extension ClusterSnapshot {
  /// The databases that differ from an earlier version, in the order of their keys. The time that
  /// this takes depends on the number of changes, not on the size of the state. The functions below
  /// do the same for other records.
  package func databases(since older: ClusterSnapshot) -> [Difference<DatabaseDescriptor>] {
    Self.differences(databaseRecords, older.databaseRecords)
  }

  package func roles(since older: ClusterSnapshot) -> [Difference<ClusterRoleDescriptor>] {
    Self.differences(roleRecords, older.roleRecords)
  }

  package func nodes(since older: ClusterSnapshot) -> [Difference<NodeDescriptor>] {
    Self.differences(nodeRecords, older.nodeRecords)
  }

  package func shards(since older: ClusterSnapshot) -> [Difference<ShardDescriptor>] {
    var differences: [Difference<ShardDescriptor>] = []
    forEachShardChanged(since: older.shardVersion) { old, new in
      if old != new { differences.append((old, new)) }
    }
    return differences
  }

  private static func differences<Key, Record: Equatable>(
    _ new: RecordTree<Key, Record>, _ old: RecordTree<Key, Record>
  ) -> [Difference<Record>] {
    var differences: [Difference<Record>] = []
    new.compare(with: old) { _, old, new in
      if old?.record != new?.record { differences.append((old?.record, new?.record)) }
    }
    return differences
  }
}
