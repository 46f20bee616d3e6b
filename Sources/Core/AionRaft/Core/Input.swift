package import AionModel

/// An event that the member reacts to. The completion of its own output is reported separately, by
/// `persisted(through:)` and `applied(through:)`.
package enum Input: Hashable, Sendable {
  /// One tick of the clock has passed.
  case tick
  case message(Message)
  case propose([Proposal])
  case proposeConfiguration(ConfigurationChange)
  /// Campaign now, without waiting for the election timeout.
  case campaign
  /// Ask for the index up to which a read must wait; answered by `Output.reads`.
  case readIndex(ReadID)
  case transferLeadership(to: ReplicaID)
  /// Forget the current leader, so that this follower can grant votes before its election timeout.
  case forgetLeader
  /// The transport could not reach a member.
  case unreachable(ReplicaID)
  /// The connection to a member broke, as it does when the member's process ends.
  case lost(ReplicaID)
  /// The result of sending a snapshot to a follower. Until the leader receives this or the
  /// follower's acknowledgement, it sends nothing else to that follower.
  case snapshotStatus(ReplicaID, delivered: Bool)
}

/// The payload of a future log entry, with the time of its proposal.
@frozen
package struct Proposal: Hashable, Sendable {
  package var payload: Entry.Payload
  /// The time of the proposal by the proposer's clock. It is for people, and decides nothing.
  package var proposedAt: WallTime

  @inlinable
  package init(_ payload: Entry.Payload, proposedAt: WallTime = .epoch) {
    self.payload = payload
    self.proposedAt = proposedAt
  }

  /// Bytes for the state machine.
  package static func command(_ bytes: [UInt8], proposedAt: WallTime = .epoch) -> Proposal {
    Proposal(.command(bytes), proposedAt: proposedAt)
  }
}

/// The result of a proposal that was not refused.
package enum Acceptance: Hashable, Sendable {
  /// The entries are in this leader's log, and not yet committed. Once an entry with the same index
  /// is applied, compare its term: with the same term it is this entry; with another term this
  /// entry was replaced and will never be applied.
  case appended(term: Term, indices: Range<LogIndex>, refused: ConfigurationRefusal?)
  /// The proposal was forwarded to the leader; the message may be lost.
  case forwarded(to: ReplicaID)
}

/// Why an empty entry took the place of a membership change.
package enum ConfigurationRefusal: Hashable, Sendable {
  /// An earlier change, at or before this index, may not be applied yet.
  case unapplied(LogIndex)
  case mustLeaveJointFirst
  case notJoint
  /// The change would leave no voter, or would change several voters at once without a joint
  /// configuration.
  case impossible(Membership.ChangeError)
}

/// Identifies a read. The caller chooses it, and uses a new one for a retry.
@frozen
package struct ReadID: Identity {
  package var rawValue: UInt64

  @inlinable
  package init(rawValue: UInt64) { self.rawValue = rawValue }
}
