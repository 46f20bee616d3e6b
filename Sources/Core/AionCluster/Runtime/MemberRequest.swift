import AionCatalog
import AionLog
import AionModel
import AionNode
import AionRaft

/// A request to the member's thread that is no write. A `Waiter` in it gets the answer.
enum MemberRequest: Sendable {
  /// Write a snapshot and delete old log files.
  case compact(Waiter<Compacted>, erasingHistory: Bool)
  /// Delete the recent history, because a backup needs its room. Answer whether there was any.
  case removeHistory(Waiter<Bool>)
  /// A background thread has read the files that a compaction would keep.
  case filesReviewed(ReviewedFiles)
  /// A background thread has written a snapshot, or failed to.
  case snapshotEnded(Result<SnapshotMetadata, LogFault>)
  /// A background thread has prepared the next log file; nil when it failed.
  case segmentPrepared(PreparedSegment<MemberDirectory>?)
  /// A background thread has written the spare snapshot, or failed to.
  case spareEnded(Result<SnapshotMetadata, LogFault>)
  /// Look after the directory: deleted files, `reach`, the free space, and the spare snapshot.
  case checkFiles
  /// A watch has begun, so a copy must skip.
  case skip
  /// A watcher needs the changes before the snapshot with which the store has opened.
  case replayHistory(Waiter<Void>)
  /// A background thread has rebuilt those changes, or failed to.
  indirect case historyReplayed(HistoryReplay.Outcome)
  /// Read or write a small file, while the directory is still locked.
  case useDirectory(@Sendable (MemberDirectory) -> Void)
  /// Run a task until it is suspended again.
  case run(UnownedJob, MemberExecutor)

  // Only in a group
  /// A background thread has verified a received snapshot.
  case snapshotRead(SnapshotRead<ClusterState>)
  /// A background thread has read the entries that a follower waits for.
  case logRead(ReadEntries)
  /// An envelope came from another member. The size is that of its encoded form.
  case received(Envelope, ByteCount)
  /// An envelope to this member could not be sent.
  case unreachable(ReplicaID)
  /// The connection to this member broke.
  case lost(ReplicaID)
  /// Answer with the index that a linearizable read needs, once it is applied.
  case read(Waiter<LogIndex>)
  case changeMembership(ConfigurationChange, Waiter<Membership>)
  /// Hand the leadership to this member; nil lets the leader choose.
  case transferLeadership(ReplicaID?, Waiter<Void>)
  /// The names and addresses of other members, for callers that are redirected.
  case name([ReplicaID: PeerName])
  /// The names and addresses that members state themselves.
  case contacts([GroupRecord.Contact])
  /// Admit a process that asks to join.
  case admit(Newcomer, Waiter<ReplicaID>)
  /// Add a learner with an ID that the operator has chosen.
  case add(GroupRecord.Contact, Waiter<Membership>)
  /// Remove a member, if a live majority stays.
  case remove(ReplicaID, Waiter<Membership>)
  /// Answer the accepted writes, hand over the leadership, and end.
  case leave
}
