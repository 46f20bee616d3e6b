package import AionCatalog
import AionCluster
import AionLog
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

  /// - Throws: `LogFault` if the snapshot is damaged; `UnknownState` for unreadable records.
  package mutating func forEach(_ body: (any StateRecord) -> Void) throws {
    let listed = ClusterSnapshot.recordKinds.filter { $0.kind.shown >= .listed }
    while let chunk = try reader.next() {
      do throws(WireError) {
        try WireReader.reading(chunk) { (records) throws(WireError) in
          while let field = try records.next() {
            var nested = try records.message(field)
            guard let type = listed.first(where: { $0.kind.field == field.number }) else {
              continue
            }
            body(try type.init(from: &nested, names: &names))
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
}
