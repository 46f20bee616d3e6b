package import AionModel
package import AionRaft

/// The durable log of one member. The log reads its segments once, when it is opened. After that it
/// only writes.
///
/// Only one thread may use it. Batches survive a crash once `sync` has returned. A batch that was
/// not synced is recovered completely or not at all. After a failed write or sync the log writes
/// nothing more (`LogFault.poisoned`). A full disk or a lack of file descriptors only refuses
/// appends (`LogFault.isPassing`).
package final class Log<Directory: LogDirectory> {
  /// The member that the log belongs to. A log of another member is not opened.
  package let identity: LogIdentity
  /// The sizes of segments and batches, and the number of snapshots to keep.
  package let limits: LogLimits
  /// The snapshots of the same directory. Any thread may use them.
  package let snapshots: SnapshotStore<Directory>

  /// The directory of the segments, for messages.
  package var path: String { directory.path }

  /// The record about the group; nil if the directory has none.
  package private(set) var group: GroupRecord?

  let directory: Directory
  /// The data directory.
  let root: Directory
  /// The lock of the data directory, held as long as this object exists.
  package let lock: Directory.Lock
  let encoder: BatchEncoder

  // Each batch reads the unchecked properties several times, and a check at run time costs more
  // than the access. No call that could reach the log is made during an access to them.

  /// The position of the newest entry.
  @exclusivity(unchecked) package internal(set) var last: LogPosition
  /// The newest hard state.
  @exclusivity(unchecked) package internal(set) var hardState: HardState
  /// The index of the newest snapshot that is known to be intact.
  @exclusivity(unchecked) package internal(set) var snapshotIndex: LogIndex
  /// The damaged snapshots. They are removed once a newer snapshot is durable, unless an intact one
  /// has replaced them.
  var damagedSnapshots: [LogIndex]
  /// The files in which the opening has found damage; they may be gone (`damagedFiles`).
  var survivedDamage: Set<String> = []
  /// The failure after which the log writes nothing more; nil if there was none.
  @exclusivity(unchecked) package internal(set) var poison: FileError?

  /// The segment that is being written; nil until there is room for one.
  @exclusivity(unchecked) var current: OpenSegment?
  var closed: [ClosedSegment]
  var prepared: PreparedSegment<Directory>?
  var isPreparing = false
  /// Whether the next segment could not be prepared, for want of space for instance, or is not yet
  /// prepared. It is not tried again before that segment begins.
  var hasFailedToPrepare = false
  /// The newest entry of the old segments, if a snapshot has superseded them and there was no room
  /// yet to begin the log again after `last`.
  var superseded: LogPosition?
  /// The newest time in the log, for the header of the next segment.
  var newestTime: WallTime
  /// When the first segment began that the opening has read.
  package let oldestTime: WallTime
  /// No entry with a command is newer. Unlike `newestTime`, an opening does not move it.
  var lastWriteTime: WallTime
  /// The time of the entry before which the lock was checked last; nil before the first entry.
  var lockCheckedAt: WallTime?
  /// Whether the file names may exist only in the system's cache. They are made durable before the
  /// next write.
  var hasOldNames = true
  /// Nil before the first mark of this opening, and after one that could not be made.
  var marked: MarkedState?
  /// Whether `reach` shows that the directory is a copy. That file then stays as it is until
  /// `noticeCopy` has recorded the consequence.
  var hasCopiedReach = false
  /// Whether the directory is the copy of a lone member's, and has not yet skipped the indexes that
  /// its original may have given out. The signs of the copy stay until then.
  package internal(set) var isSkipDue = false
  /// The first record of `reach`, if this opening has written it.
  var notedReach: LogReach?
  /// Whether `reach` may say that the log is closed. No batch is written until that is withdrawn.
  @exclusivity(unchecked) var isNotedAsClosed = false
  /// Whether the directory gets marks although no other member counts on it.
  package var isAlwaysMarked = false
  /// The segment that was found replaced before a write, and written again; until it is reported.
  var reclaimedSegment: SegmentNumber?
  /// Without one, `LogLimits.recentHistory` keeps nothing.
  package var historyAllowance: HistoryAllowance?
  var historyFiles = HistoryFiles()
  /// What the last `trimHistory` has left.
  var trimmedHistory: LogHistory?

  init(
    _ directory: Directory, _ lock: Directory.Lock, _ identity: LogIdentity, _ limits: LogLimits,
    _ encoder: BatchEncoder, _ snapshots: SnapshotStore<Directory>, _ state: RecoveredState,
    root: Directory, group: GroupRecord?
  ) {
    self.root = root
    self.group = group
    self.directory = directory
    self.lock = lock
    self.identity = identity
    self.limits = limits
    self.encoder = encoder
    self.snapshots = snapshots
    last = state.last
    hardState = state.hardState
    snapshotIndex = state.snapshotIndex
    damagedSnapshots = state.damagedSnapshots
    closed = state.closed
    newestTime = state.newestTime
    (oldestTime, lastWriteTime) = (state.oldestTime, state.lastWriteTime)
  }

  /// Replaces the record about the group, durably and atomically.
  ///
  /// - Throws: `diskFull` and `file`; the disk then has the old record or the new one.
  package func save(_ group: GroupRecord) throws(LogFault) {
    try checkNotPoisoned()
    try group.write(to: root)
    let before = self.group
    self.group = group
    if group.incarnation != before?.incarnation { noteReach() }
  }

  /// The state that `LogOpening` passes to the log.
  struct RecoveredState {
    var last: LogPosition
    var hardState: HardState
    var snapshotIndex: LogIndex
    var damagedSnapshots: [LogIndex]
    var closed: [ClosedSegment]
    var newestTime: WallTime
    var oldestTime: WallTime
    var lastWriteTime: WallTime
  }
}

/// A segment that is complete and not written any more.
struct ClosedSegment: Hashable, Sendable {
  var number: SegmentNumber
  /// The position of the newest entry when the segment was closed.
  var last: LogPosition
  var chain: UInt32
}

/// The segment that is being written. It is not generic, because its type would then be looked up
/// at run time for every write.
struct OpenSegment {
  var file: any LogFile
  let number: SegmentNumber
  /// The offset of the next record.
  var offset: ByteCount
  /// Everything before this offset is durable.
  var syncedOffset: ByteCount
  /// The end of the file. From `offset` to here it reads as zeros.
  var zeroedEnd: ByteCount
  var chain: RecordChain
  var tally: SegmentTally
}
