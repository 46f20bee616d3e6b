public import AionModel

/// The state of a member, for dashboards and tests.
public struct RaftStatus: Hashable, Sendable {
  public var id: ReplicaID
  public var role: RoleName
  public var term: Term
  public var vote: ReplicaID?
  public var leader: ReplicaID?
  public var membership: Membership
  public var committed: LogIndex
  public var applied: LogIndex
  /// The oldest entry in memory.
  public var first: LogIndex
  /// The newest entry, committed or not.
  public var last: LogPosition
  public var snapshot: SnapshotMetadata
  /// The target of the current leadership transfer.
  public var transfer: ReplicaID?
  /// The size of the payloads that this leader holds and has not yet applied.
  public var uncommittedSize: ByteCount
  /// Reads that wait at this leader.
  public var waitingReads: Int
  /// The leader's progress of each member, by ascending ID; empty on other members.
  public var members: [Member]

  /// The leader's progress of one member.
  public struct Member: Hashable, Sendable, Codable {
    public var replica: ReplicaID
    public var isLearner: Bool
    public var phase: Phase
    /// The last entry that the member has acknowledged.
    public var match: LogIndex
    /// The next entry to send.
    public var next: LogIndex
    /// Whether the leader sends no further appends until the member answers.
    public var isPaused: Bool
    /// Whether the leader has heard from the member since the last quorum check.
    public var isActive: Bool
    public var inflightMessages: Int
    /// Whether the unacknowledged appends have reached their limit.
    public var isWindowFull: Bool
  }

  /// How a leader sends to a member.
  public enum Phase: Hashable, Sendable, Codable {
    case probing
    case replicating
    case installing(snapshot: LogIndex)
  }
}

extension RaftCore {
  public var status: RaftStatus {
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
