package import AionLog
package import AionModel
package import AionRaft

/// A leader's offer of a snapshot to a follower that lags behind the leader's log.
package struct SnapshotOffer: Hashable, Sendable {
  package var file: SnapshotFileID
  /// The leader's term.
  package var term: Term
  /// The last entry that the snapshot includes, and the members there.
  package var metadata: SnapshotMetadata
  /// The instances that the leader knows. The follower needs them to tell members from other
  /// processes.
  package var instances: [MemberInstance]
  /// Names and addresses of the members.
  package var contacts: [GroupRecord.Contact]
  /// The highest id that the log has given to a member.
  package var lastMember: ReplicaID

  package init(
    file: SnapshotFileID, term: Term, metadata: SnapshotMetadata, instances: [MemberInstance],
    contacts: [GroupRecord.Contact] = [], lastMember: ReplicaID = 0
  ) {
    self.file = file
    self.term = term
    self.metadata = metadata
    self.instances = instances
    self.contacts = contacts
    self.lastMember = lastMember
  }
}

/// One chunk of the file.
package struct SnapshotChunk: Hashable, Sendable {
  package var file: SnapshotFileID
  package var offset: ByteCount
  package var bytes: [UInt8]
  /// CRC-32C of `bytes`.
  package var checksum: UInt32
  /// Set on an empty chunk that asks whether all chunks before it have arrived.
  package var probe: UInt32?

  package init(
    file: SnapshotFileID, offset: ByteCount, bytes: [UInt8], checksum: UInt32
  ) {
    self.file = file
    self.offset = offset
    self.bytes = bytes
    self.checksum = checksum
  }
}

/// A follower's report on a transfer.
package struct SnapshotProgress: Hashable, Sendable {
  package var file: SnapshotFileID
  package var state: State
  /// A chunk before this probe is missing.
  package var failedProbe: UInt32?

  package init(file: SnapshotFileID, state: State) {
    self.file = file
    self.state = state
  }

  /// The state of a transfer.
  package enum State: Hashable, Sendable {
    /// The follower has synced everything before this offset, and wants the rest.
    case wants(from: ByteCount)
    /// The snapshot is installed, or no longer needed.
    case done
    /// The follower cannot take the snapshot: its disk is full or has failed, or the file is
    /// damaged.
    case refused
  }
}
