package import AionLog
package import AionModel
package import AionRaft

/// The state of a member at one moment.
package struct NodeStatus: Hashable, Sendable {
  /// The newest Raft term that this member knows.
  package var term: Term
  /// Its role in that term.
  package var role: RoleName
  /// Nil while the member knows no leader.
  package var leader: ReplicaID?
  /// The voters and learners in force at this member.
  package var membership: Membership
  /// The last entry that is known to be committed.
  package var committed: LogIndex
  /// The last entry that the state machine has applied.
  package var applied: LogIndex
  /// The last entry of the log, committed or not.
  package var last: LogIndex
  /// The last entry that the newest snapshot includes.
  package var snapshot: LogIndex
  /// True from the request for a snapshot until `snapshotEnded`.
  package var isWritingSnapshot: Bool
  /// The encoded size of the commands that were applied after the newest snapshot.
  package var sizeSinceSnapshot: ByteCount
  /// The number of syncs of new log batches since the opening: usually one batch each, above 16 MiB
  /// several.
  package var syncedBatches: Int
  /// The number of entries in these batches.
  package var syncedEntries: Int
  /// The number of refused envelopes: of other clusters, and of directories that are not a
  /// member's.
  package var refusedEnvelopes: Int
  /// Whether all founders know this member. Before that, it neither votes nor acknowledges.
  package var isIntroduced: Bool
  /// The data that the member has lost; nil unless it is recovering. Until it has recovered it has
  /// no vote, and a majority of the other members is needed to repair it.
  package var recovery: GroupRecord.Recovery?
  /// Whether the disk was full at the last log batch.
  package var isDiskFull: Bool
  /// Why the last log batch could not be written, if the reason is temporary. The next batch tries
  /// again.
  package var shortage: LogFault?
  /// Why the member has stopped writing; nil while it writes.
  package var fault: NodeFault?
}

extension Node {
  /// The current state of this member. After a fault it is a follower without a leader, because its
  /// core gets no more messages.
  package var status: NodeStatus {
    NodeStatus(
      term: raft.term, role: fault == nil ? raft.roleName : .follower,
      leader: fault == nil ? raft.leader : nil, membership: raft.membership,
      committed: raft.committed, applied: applied,
      last: raft.lastPosition.index, snapshot: snapshotIndex,
      isWritingSnapshot: isWritingSnapshot,
      sizeSinceSnapshot: sizeBeforeAttempt + sizeSinceSnapshot,
      syncedBatches: syncedBatches, syncedEntries: syncedEntries,
      refusedEnvelopes: refusedEnvelopes,
      isIntroduced: isIntroduced, recovery: recovery, isDiskFull: isDiskFull,
      shortage: shortage, fault: fault)
  }
}
