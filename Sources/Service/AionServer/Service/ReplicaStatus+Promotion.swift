package import AionCluster
package import AionModel
import AionRaft

extension ReplicaStatus {
  /// The number of entries that a learner may lack and still be promoted. It receives them during
  /// the promotion.
  private static var permittedLag: UInt64 { 1_000 }

  /// Refuses to make a voter of a learner that has not caught up: it would delay every commit.
  ///
  /// - Returns: Whether the membership has to change; false if that member votes already.
  package func checkPromotion(of replica: ReplicaID) throws(ClusterError) -> Bool {
    // A leader that hangs names itself no leader. It may lead again when it goes on, so it must not
    // pass by the check below.
    guard ownStall == nil else { throw .notLeader(leader: nil, address: nil) }
    // Another member does not know the progress of learners. The change itself is refused there,
    // with the leader's address.
    guard role == .leader else { return true }
    if membership.voters.contains(replica) { return false }
    guard let member = progress.first(where: { $0.replica == replica }) else {
      throw .membershipRefused(.notAMember(replica))
    }
    let committed = storage.committedIndex
    guard member.phase == .replicating,
      member.match.rawValue + Self.permittedLag > committed.rawValue
    else {
      throw .membershipRefused(.lagging(replica, matched: member.match, committed: committed))
    }
    return true
  }
}
