public import AionModel

/// Why an input was refused. Nothing has changed, unless the case says otherwise.
public enum RaftRefusal: Error, Hashable, Sendable {
  // Proposals
  case noLeader(Term)
  /// This follower does not forward proposals; ask `leader` instead.
  case notLeader(leader: ReplicaID)
  /// This leader is no longer a member of its group.
  case notMember
  case transferInProgress(to: ReplicaID)
  /// Too many proposals are not yet applied; try again later.
  case busy(uncommitted: ByteCount, limit: ByteCount)
  case emptyProposal

  // Reads
  /// Too many reads already wait; try again later.
  case tooManyReads(limit: Int)

  // Elections and transfers
  case alreadyLeader
  /// This member is no voter, is recovering, or has a snapshot to install.
  case notElectable
  /// A committed membership change is not yet applied.
  case unappliedConfiguration
  case termsExhausted
  case transferToLearner(ReplicaID)
  case transferAlreadyRunning(to: ReplicaID)
  /// Forgetting the leader would break its lease.
  case leaseForbids

  // Messages
  case notAddressee(ReplicaID)
  /// A reply from a process that is no member.
  case unknownReplica(ReplicaID)
  case malformedMessage(String)

  // Damage. The member must not continue as if its data were intact. Nothing but the message's
  // term and leader was adopted.
  /// The leader counts entries that are missing here: this member's disk was lost or truncated.
  case acknowledgedEntriesLost(last: LogIndex, leaderCounts: LogIndex)
  /// The leader sent an entry that conflicts with one that is committed here.
  case conflictsWithCommitted(index: LogIndex, committed: LogIndex)
}

/// Why a member cannot start from the given state.
public enum RaftStartError: Error, Hashable, Sendable {
  case options(String)
  case emptyIdentity
  /// Entries must follow the snapshot and one another without gaps, and terms must not decrease.
  case discontinuousEntries(after: LogPosition, found: LogPosition)
  case commitBeyondLog(commit: LogIndex, last: LogIndex)
  case termBehindLog(term: Term, last: LogPosition)
  case brokenMembership(Membership)
}
