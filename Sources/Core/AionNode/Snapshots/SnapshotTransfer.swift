public import AionLog
public import AionModel
public import AionRaft

/// A leader's offer of a snapshot to a follower that lags behind the leader's log.
public struct SnapshotOffer: Hashable, Sendable {
  public var file: SnapshotFileID
  /// The leader's term.
  public var term: Term
  /// The last entry that the snapshot includes, and the members there.
  public var metadata: SnapshotMetadata
  /// The instances that the leader knows. The follower needs them to tell members from other
  /// processes.
  public var instances: [MemberInstance]
  /// Names and addresses of the members.
  public var contacts: [GroupRecord.Contact]
  /// The highest id that the log has given to a member.
  public var lastMember: ReplicaID

  public init(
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
public struct SnapshotChunk: Hashable, Sendable {
  public var file: SnapshotFileID
  public var offset: ByteCount
  public var bytes: [UInt8]
  /// CRC-32C of `bytes`.
  public var checksum: UInt32
  /// Set on an empty chunk that asks whether all chunks before it have arrived.
  package var probe: UInt32?

  public init(
    file: SnapshotFileID, offset: ByteCount, bytes: [UInt8], checksum: UInt32
  ) {
    self.file = file
    self.offset = offset
    self.bytes = bytes
    self.checksum = checksum
  }
}

/// A follower's report on a transfer.
public struct SnapshotProgress: Hashable, Sendable {
  public var file: SnapshotFileID
  public var state: State
  /// A chunk before this probe is missing.
  package var failedProbe: UInt32?

  public init(file: SnapshotFileID, state: State) {
    self.file = file
    self.state = state
  }

  /// The state of a transfer.
  public enum State: Hashable, Sendable {
    /// The follower has synced everything before this offset, and wants the rest.
    case wants(from: ByteCount)
    /// The snapshot is installed, or no longer needed.
    case done
    /// The follower cannot take the snapshot: its disk is full or has failed, or the file is
    /// damaged.
    case refused
  }
}
