public import AionModel

/// Damage in a file of the data directory: the place, and what was found there.
public struct LogDamage: Error, Hashable, Sendable {
  /// The file, relative to the data directory: `log/00000000000000000001.log`.
  public var file: String
  /// The offset of the damaged record in the file.
  public var offset: ByteCount
  /// The newest index before the damage that is known to be intact.
  public var after: LogIndex
  public var finding: Finding

  public init(file: String, offset: ByteCount, after: LogIndex, finding: Finding) {
    self.file = file
    self.offset = offset
    self.after = after
    self.finding = finding
  }

  /// The kind of damage.
  public enum Finding: Error, Hashable, Sendable {
    // One record
    /// There is no header of this format where one should be.
    case notAHeader
    /// The file ends inside a record, or sectors of the record read as zeros.
    case unfinished
    case headerChecksum(stored: UInt32, computed: UInt32)
    case payloadChecksum(stored: UInt32, computed: UInt32)
    /// The record states another offset than the one it was read from: a misdirected read or write.
    case misplaced(written: ByteCount)
    /// The record was written for another file.
    case strayRecord
    case lengthOutOfLimits(length: ByteCount, limit: ByteCount)
    case nonZeroPadding
    /// The index is higher than any log can reach.
    case indexOutOfRange(LogIndex)
    case undecodableFrame(reason: String)
    case undecodableRecord(reason: String)
    /// The batch is damaged, and a later batch proves that it had been synced.
    case validBatchFollows(at: ByteCount)

    // The log as a sequence
    case indexGap(expected: LogIndex, found: LogIndex)
    case termWentBack(from: Term, to: Term)
    case overwritesCommitted(index: LogIndex, commit: LogIndex)
    case commitBeyondEnd(commit: LogIndex, last: LogIndex)

    // Files
    case sealMissing
    case sealDisagrees
    case bytesAfterSeal
    case misnamed(written: String)
    /// A segment is missing, such as the one before this segment.
    case segmentMissing(named: String)
    case chainBroken(stored: UInt32, computed: UInt32)
    case foreignCluster(found: ClusterID, expected: ClusterID)
    case foreignReplica(found: ReplicaID, expected: ReplicaID)
    case futureVersion(found: FormatVersion, supported: FormatVersion)
    case identityMissing
    /// The directory has an identity but no group record, although the group record is written
    /// first.
    case groupMissing
    /// The operating system refused to read the bytes.
    case unreadable(FileError)
    /// The log begins after the newest intact snapshot ends, so entries between them are missing.
    case doesNotConnect(snapshot: LogIndex, logBegins: LogIndex)
  }
}

extension LogDamage.Finding {
  /// Whether the file is intact, but belongs to another cluster or member, or to a newer program.
  var isForeign: Bool {
    switch self {
    case .foreignCluster, .foreignReplica, .futureVersion: true
    default: false
    }
  }

  /// Whether the disk has lost data that was written to it. Other members of the group can supply
  /// that data.
  ///
  /// A finding that only reflects the options of the opener is no loss: a repair would discard
  /// intact data.
  var isLoss: Bool {
    switch self {
    case .lengthOutOfLimits(_, let limit): limit == ByteCount(HeaderFrame.maximumLength)
    case .identityMissing, .groupMissing: false
    default: !isForeign && refusal == nil
    }
  }
}
