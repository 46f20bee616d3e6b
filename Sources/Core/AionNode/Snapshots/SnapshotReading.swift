package import AionLog
import AionRaft

/// The job that reads a received snapshot. Another thread may run it while the member continues.
package struct SnapshotReading<Directory: LogDirectory, Machine: StateMachine>: Sendable {
  let contents: ReceivedContents<Directory>
  let metadata: SnapshotMetadata
  /// Not its view: the member may let go of its old state before this job has ended.
  let machine: SharedMachine<Machine>

  /// Reads and verifies the complete file, and builds the state.
  package func run() -> SnapshotRead<Machine> {
    SnapshotRead(file: contents.id, metadata: metadata, outcome: outcome())
  }

  private func outcome() -> Result<Machine.View, NodeFault> {
    Result { () throws(NodeFault) in
      let reader = try NodeFault.wrapping { () throws(LogFault) in try contents.read() }
      guard reader.description.metadata == metadata else {
        throw .inconsistent(.brokenMembership(reader.description.metadata.membership))
      }
      return try Machine.read(reader) { index, next throws(NodeFault) in
        try Machine.decode(at: index, replacing: machine.view, next: next)
      }
    }
  }
}

/// The result of reading a snapshot, for `Node.snapshotRead`.
package struct SnapshotRead<Machine: StateMachine>: Sendable {
  /// The snapshot file that was read.
  package let file: SnapshotFileID
  /// The metadata of the leader's offer.
  let metadata: SnapshotMetadata
  let outcome: Result<Machine.View, NodeFault>
}
