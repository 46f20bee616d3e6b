package import AionCatalog
package import AionLog
package import AionModel
package import AionRaft

/// Does the work of `StateMachine.decode(at:next:)`, for example on several threads.
package typealias SnapshotDecoding<View> =
  (LogIndex, () throws(NodeFault) -> [UInt8]?) throws(NodeFault) -> View

extension StateMachine {
  /// Writes a state as a snapshot file, and blocks until the file is complete. At any time only one
  /// chunk of it is in memory.
  ///
  /// A crash in the middle leaves a temporary file that the next opening removes.
  package static func write<Directory: LogDirectory>(
    _ view: View, _ metadata: SnapshotMetadata, to store: SnapshotStore<Directory>,
    now: WallTime = .epoch
  ) throws(LogFault) {
    try write(view, metadata, to: store, now: now, afterChunk: {})
  }

  package static func write<Directory: LogDirectory>(
    _ view: View, _ metadata: SnapshotMetadata, to store: SnapshotStore<Directory>, now: WallTime,
    afterChunk: () -> Void
  ) throws(LogFault) {
    let summary = summary(of: view)
    let writer = try store.write(
      SnapshotDescription(
        metadata: metadata, catalogVersion: summary.catalogVersion, counts: summary.counts,
        createdAt: now))
    try encode(view) { (records, count) throws(LogFault) in
      try writer.append(records: records, count: count)
      afterChunk()
    }
    _ = try writer.finish(digest: summary.digest)
  }

  /// Reads a state from a snapshot file, and compares its digest with the one in the file.
  ///
  /// - Throws: The faults of reading; `undecodableSnapshot`; `wrongDigest`.
  package static func read<Directory: LogDirectory>(
    _ index: LogIndex, from store: SnapshotStore<Directory>
  ) throws(NodeFault) -> View {
    try read(try NodeFault.wrapping { () throws(LogFault) in try store.read(at: index) })
  }

  package static func read<Directory: LogDirectory>(
    _ snapshot: SnapshotReader<Directory>, decoding: SnapshotDecoding<View> = decode(at:next:)
  ) throws(NodeFault) -> View {
    var reader = snapshot
    let index = reader.description.metadata.position.index
    let view = try decoding(index) { () throws(NodeFault) in
      try NodeFault.wrapping { () throws(LogFault) in try reader.next() }
    }
    let written = reader.footer?.digest
    let computed = summary(of: view).digest
    guard written == computed else {
      throw .wrongDigest(at: index, written: written, computed: computed)
    }
    return view
  }
}

extension ClusterSnapshot {
  /// Reads a state from a snapshot file, and compares its digest with the one in the file.
  ///
  /// - Throws: The faults of reading; `undecodableSnapshot`; `wrongDigest`.
  package init<Directory: LogDirectory>(
    reading index: LogIndex, from store: SnapshotStore<Directory>
  ) throws(NodeFault) {
    self = try ClusterState.read(index, from: store)
  }
}
