public import AionModel

/// The state of a durable control plane, for operators.
public struct DurableStatus: Hashable, Sendable, Codable {
  /// Whether it takes writes.
  public enum Health: Hashable, Sendable, Codable {
    case writable
    /// The last write found no room; the next one tries again.
    case diskFull
    /// Reads continue, and writes are refused. The reason says whether the directory must be opened
    /// again, or whether the process only lacks a file descriptor for the next file of the log.
    case readOnly(reason: String)
  }

  /// The data directory.
  public var path: String
  /// A random number that the group got when it was founded; the same for all members.
  public var clusterID: ClusterID
  /// The ID of this member.
  public var replicaID: ReplicaID
  /// The member's name in messages.
  public var nodeName: String
  /// Whether the member takes writes, and if not, why.
  public var health: Health
  /// The data that this member's disk has lost. The member does not vote until a majority of the
  /// others has repaired it. Nil while the member is intact.
  public var recovery: String?
  /// The corrupt files that the opening has worked around, and that are still in the directory; nil
  /// if there are none. Check the disk, and delete them with `compact()`.
  public var corruptFiles: [String]?
  /// The files that another program has deleted since the directory was opened, and what the member
  /// has done about it; nil if there were none.
  public var lostFiles: String?
  /// That the file system offers no lock, so that nothing keeps a second process out of the
  /// directory (`DurableConfiguration.allowsMissingLocks`); nil if the directory is locked.
  public var lockWarning: String?
  /// The time of the newest backup of `DurableConfiguration.backups`; nil before the first.
  public var lastBackup: WallTime?
  /// Why the backup that is due is not saved, or older ones are not deleted, or that the folder
  /// has writes which this catalog lacks; nil if all is well.
  public var backupFailure: String?
  /// The paths of backups that are too old to keep, oldest first; nil if there are none. They stay
  /// until you delete them, because another data directory has saved them.
  public var leftOverBackups: [String]?
  /// As `SetAside.obstacle`.
  package var oldData: String?

  // The log
  /// The newest Raft term that this member knows.
  public var term: Term
  /// The last entry that is applied.
  public var appliedIndex: LogIndex
  /// The last entry that is known to be committed.
  public var committedIndex: LogIndex
  /// The last entry of the log, committed or not.
  public var lastIndex: LogIndex
  /// The last entry that the newest snapshot includes; 0 without a snapshot.
  public var snapshotIndex: LogIndex
  /// Whether a snapshot is being written in the background; writes continue meanwhile.
  public var isWritingSnapshot: Bool
  /// Why the last snapshot could not be written; nil if it was. The log grows until one succeeds.
  /// The next attempt comes after `snapshotAfter` more commands, or with `compact()`.
  public var snapshotFailure: ClusterError?
  /// The encoded size of the commands after the newest snapshot.
  public var sizeSinceSnapshot: ByteCount
  /// The used and the free disk space. A member of a larger group measures it every few seconds, a
  /// lone member with each new segment and snapshot. Nil if the system does not report it.
  public var disk: DiskUsage?

  // The state
  /// The index of the newest entry that changed what exists.
  public var catalogVersion: CatalogVersion
  /// The index of the newest entry that changed where it runs.
  public var placementEpoch: PlacementEpoch

  // Since it was opened
  /// Writes that wait for the log.
  public var queuedWrites: Int
  /// Syncs of new log batches: usually one batch each, above 16 MiB several.
  public var syncedBatches: Int
  /// The log entries in these batches. Divide it by `syncedBatches` to learn how many writes share
  /// an fsync.
  public var syncedEntries: Int
}
