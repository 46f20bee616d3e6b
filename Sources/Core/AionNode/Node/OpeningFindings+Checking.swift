import AionLog
import AionModel
import AionRaft

extension OpeningFindings {
  /// Refuses a directory on which this member would give wrong answers.
  ///
  /// - Parameter applied: The membership after the entries that the replay has applied.
  func check(
    _ path: String, of own: ReplicaID, from applied: Membership, options: NodeOptions
  ) throws(NodeFault) {
    if !options.hasPeers { try requireOnlyVoter(own, at: path, from: applied) }
    guard let reason = refusalOfLoss(from: applied, hasPeers: options.hasPeers) else { return }
    throw .log(
      .refusing(
        path, because: reason,
        advice: "Make a new directory from it with DurableControlPlane.restore(_:into:)"))
  }

  private func requireOnlyVoter(
    _ own: ReplicaID, at path: String, from applied: Membership
  ) throws(NodeFault) {
    let memberships = [membership(from: applied, through: commit), membership(from: applied)]
    guard memberships.contains(where: { $0.voters != [own] || $0.isJoint }) else { return }
    if let founders = group?.founders, founders != [own] {
      throw .otherFounders(found: founders, expected: [own])
    }
    throw .log(
      .refusing(
        path, because: "it belongs to one member of a group, and may lack the group's writes",
        advice: "Run it with MemberServer, or read it with DirectoryReader of AionInspection"))
  }
}
