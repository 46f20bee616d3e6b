/// Why a change to a group's members is refused.
@frozen
public enum MembershipProblem: Hashable, Sendable {
  /// An earlier change is not applied yet.
  case changeInProgress
  /// A joint configuration has to be left first.
  case isJoint
  /// There is no joint configuration to leave.
  case notJoint
  case noVoterLeft
  /// More than one voter would change without a joint configuration in between.
  case tooManyVotersChanged
  case notAMember(ReplicaID)
  case notAVoter(ReplicaID)
  /// The new voter has not contacted the group yet, so the group could not verify its identity.
  case notIntroduced(ReplicaID)
  /// The id belonged to an earlier member; ids are never reused.
  case wasMember(ReplicaID)
  /// The learner that is to become a voter has entries only up to `matched`.
  case lagging(ReplicaID, matched: LogIndex, committed: LogIndex)

  /// The problem and the remedy, in one line.
  public var message: String {
    switch self {
    case .changeInProgress: "another change is under way; retry later"
    case .isJoint: "a joint configuration is in force; leave it first"
    case .notJoint: "no joint configuration is in force; there is none to leave"
    case .noVoterLeft: "the group has no other voter; add another one first"
    case .tooManyVotersChanged: "more than one voter would change; change them jointly"
    case .notAMember(let replica): "replica \(replica) is not a member; list the members"
    case .notAVoter(let replica): "replica \(replica) is not a voter; promote it first"
    case .notIntroduced(let replica):
      "replica \(replica) has not been heard of; start it, or add it as a learner first"
    case .wasMember(let replica): "the id \(replica) was used before; take a new one"
    case .lagging(let replica, let matched, let committed):
      "replica \(replica) has entries to \(matched) of \(committed); retry when it has caught up"
    }
  }
}
