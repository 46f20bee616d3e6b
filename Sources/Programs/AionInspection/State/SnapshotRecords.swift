import AionCatalog
import AionCluster
package import AionLog
package import AionModel
import AionWire

/// The records of a snapshot, read one chunk at a time, so that the state need not fit in memory.
package struct SnapshotRecords {
  private var reader: SnapshotReader<ScratchDirectory>
  private var names = NodeNames()

  /// - Throws: `UnknownState` if there is no snapshot; `LogFault` if it is damaged.
  package init(of data: DataDirectory, at index: LogIndex?) throws {
    let store = try data.snapshots()
    let indexes = try store?.indexes() ?? []
    guard let store, let index = index ?? indexes.last, indexes.contains(index) else {
      guard let index, !indexes.isEmpty else { throw UnknownState(reason: "there is no snapshot") }
      throw UnknownState(
        reason: "there is no snapshot at \(index.words), only at \(indexes.map(\.words).listed)")
    }
    reader = try store.read(at: index)
  }

  /// The description in the header of the snapshot.
  package var description: SnapshotDescription { reader.description }

  /// - Throws: `LogFault` if the snapshot is damaged; `UnknownState` for unreadable records.
  package mutating func forEach(_ body: (CatalogRecord) -> Void) throws {
    while let chunk = try reader.next() {
      do throws(WireError) {
        try WireReader.reading(chunk) { (records) throws(WireError) in
          while let field = try records.next() {
            if let record = try record(field, from: &records) { body(record) }
          }
        }
      } catch {
        throw UnknownState(
          reason:
            "the snapshot holds records that this release cannot read (\(error)); use the newer "
            + "one that wrote it")
      }
    }
  }

  /// Nil for records that are not listed: counters, and answers that are kept for sessions.
  private mutating func record(
    _ field: WireReader.Field, from reader: inout WireReader
  ) throws(WireError) -> CatalogRecord? {
    var nested = try reader.message(field)
    switch field.number {
    case SnapshotField.database: return .database(try DatabaseDescriptor(from: &nested))
    case SnapshotField.role: return .role(try ClusterRoleDescriptor(from: &nested))
    case SnapshotField.node: return .node(try NodeDescriptor(from: &nested, names: &names))
    case SnapshotField.shard: return .shard(try ShardDescriptor(from: &nested, names: &names))
    case SnapshotField.txn: return .txn(try TxnRecord(from: &nested, names: &names))
    case SnapshotField.session: return .session(try SessionRecord(from: &nested))
    default: return nil
    }
  }
}
