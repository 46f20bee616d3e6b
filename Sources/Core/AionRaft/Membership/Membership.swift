public import AionModel

/// The configuration of a Raft group: one majority, or two while a joint change is under way
/// (Raft §6).
@frozen
public struct Membership: Hashable, Sendable, Codable {
  /// The voters, in ascending order; of the incoming configuration while joint.
  public var voters: [ReplicaID]
  /// The voters of the outgoing configuration, in ascending order; empty unless joint.
  package var outgoingVoters: [ReplicaID]
  /// Members that receive the log and do not vote, in ascending order.
  public var learners: [ReplicaID]
  /// Outgoing voters that become learners when the joint configuration is left.
  package var stagedLearners: [ReplicaID]
  /// Whether the leader leaves the joint configuration automatically.
  package var leavesAutomatically: Bool

  public init(
    voters: [ReplicaID] = [], outgoingVoters: [ReplicaID] = [], learners: [ReplicaID] = [],
    stagedLearners: [ReplicaID] = [], leavesAutomatically: Bool = false
  ) {
    self.voters = voters.sorted()
    self.outgoingVoters = outgoingVoters.sorted()
    self.learners = learners.sorted()
    self.stagedLearners = stagedLearners.sorted()
    self.leavesAutomatically = leavesAutomatically
  }

  package var isJoint: Bool { !outgoingVoters.isEmpty }

  /// Whether the group has no other member, not even a learner.
  package func hasOnly(_ member: ReplicaID) -> Bool {
    voters.count == 1 && voters[0] == member && learners.isEmpty && !isJoint
  }
}
