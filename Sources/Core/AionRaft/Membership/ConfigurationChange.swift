package import AionModel

/// A proposal to change the membership.
@frozen
package struct ConfigurationChange: Hashable, Sendable {
  /// The change of one member.
  @frozen
  package enum Step: Hashable, Sendable {
    case addVoter(ReplicaID)
    case addLearner(ReplicaID)
    case remove(ReplicaID)
    /// The data in `context` about this member has changed, such as its address. The membership
    /// stays the same.
    case update(ReplicaID)
  }

  /// Whether a change passes through a joint configuration, and how the group leaves it.
  @frozen
  package enum Transition: Hashable, Sendable {
    /// A change of one member is made directly. Any other is joint, and the leader leaves the
    /// joint configuration automatically.
    case automatic
    /// Joint; the leader leaves the joint configuration automatically.
    case implicit
    /// Joint, until the application proposes an empty change.
    case explicit
  }

  package var transition: Transition
  /// Applied in order. An empty list leaves the joint configuration.
  package var steps: [Step]
  /// Bytes of the application that are logged with the change, such as an address.
  package var context: [UInt8]

  package init(transition: Transition = .automatic, steps: [Step], context: [UInt8] = []) {
    self.transition = transition
    self.steps = steps
    self.context = context
  }
}
