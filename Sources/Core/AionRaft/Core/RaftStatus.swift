package import AionModel

/// The state of a member, for dashboards and tests.
package struct RaftStatus: Hashable, Sendable {
  package var id: ReplicaID
  package var role: RoleName
  package var term: Term
  package var vote: ReplicaID?
  package var leader: ReplicaID?
  package var membership: Membership
  package var committed: LogIndex
  package var applied: LogIndex
  /// The oldest entry in memory.
  package var first: LogIndex
  /// The newest entry, committed or not.
  package var last: LogPosition
  package var snapshot: SnapshotMetadata
  /// The target of the current leadership transfer.
  package var transfer: ReplicaID?
  /// The size of the payloads that this leader holds and has not yet applied.
  package var uncommittedSize: ByteCount
  /// Reads that wait at this leader.
  package var waitingReads: Int
  /// The leader's progress of each member, by ascending ID; empty on other members.
  package var members: [Member]

  /// The leader's progress of one member.
  package struct Member: Hashable, Sendable, Codable {
    package var replica: ReplicaID
    package var isLearner: Bool
    package var phase: Phase
    /// The last entry that the member has acknowledged.
    package var match: LogIndex
    /// The next entry to send.
    package var next: LogIndex
    /// Whether the leader sends no further appends until the member answers.
    package var isPaused: Bool
    /// Whether the leader has heard from the member since the last quorum check.
    package var isActive: Bool
    package var inflightMessages: Int
    /// Whether the unacknowledged appends have reached their limit.
    package var isWindowFull: Bool
  }

  /// How a leader sends to a member.
  package enum Phase: Hashable, Sendable, Codable {
    case probing
    case replicating
    case installing(snapshot: LogIndex)
  }
}

extension RaftCore {
  package var status: RaftStatus {
    let leader = leaderState
    return RaftStatus(
      id: id, role: role.name, term: term, vote: vote, leader: self.leader,
      membership: membership, committed: log.committed, applied: log.applied, first: log.first,
      last: log.last, snapshot: snapshot, transfer: leader?.transfer,
      uncommittedSize: leader?.uncommittedSize ?? .zero,
      waitingReads: leader?.reads.count ?? 0,
      members: leader?.progress.map { status(of: $0) } ?? [])
  }

  private func status(of progress: Progress) -> RaftStatus.Member {
    let phase: RaftStatus.Phase =
      switch progress.phase {
      case .probing: .probing
      case .replicating: .replicating
      case .installing(let index): .installing(snapshot: index)
      }
    return RaftStatus.Member(
      replica: progress.replica, isLearner: progress.isLearner, phase: phase,
      match: progress.match, next: progress.next, isPaused: progress.isPaused,
      isActive: progress.isActive, inflightMessages: progress.inflights?.count ?? 0,
      isWindowFull: progress.isWindowFull(options))
  }
}
