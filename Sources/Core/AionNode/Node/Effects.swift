import AionCatalog
package import AionLog
package import AionModel
package import AionRaft

/// The output of a member: replies, messages, and work for other threads.
package struct Effects<Machine: StateMachine> {
  /// Replies to proposals. The entry of an accepted one is synced and applied.
  package var replies: [Reply<Machine.Outcome>] = []
  /// Replies to membership changes, with the resulting membership.
  package var membershipReplies: [Reply<Membership>] = []
  /// The changes that were applied, in order.
  package var changes: [Machine.Change] = []
  /// The encoded command of each change.
  package var changeCommands: [[UInt8]] = []
  /// The time at which each change was proposed, by the proposer's clock.
  package var changeTimes: [WallTime] = []
  /// Answers to reads.
  package var reads: [ReadOutcome] = []
  /// Envelopes to other members, in order. Send them after those that `Node.sendAtOnce` has
  /// received. What they acknowledge is synced.
  package var envelopes: [Envelope] = []
  /// The role of this member and its leader, if either has changed; only the latest.
  package var leadership: NodeLeadership?
  /// The membership, if it has changed; only the latest.
  package var membership: Membership?
  /// Names and addresses of the members, if the log has new ones.
  package var contacts: [GroupRecord.Contact]?
  /// Envelopes that this member refused, and refusals that it received.
  package var refusals: [Refused] = []
  /// Whether a recovery has begun or ended; only the latest. `Node.recoveryReport` says what
  /// opening found.
  package var recovery: RecoveryChange?
  /// The index of a snapshot from another member that has replaced the state. Readers that follow
  /// `changes` must start again from that state.
  package var installed: LogIndex?
  /// Work for another thread.
  package var work: [BackgroundWork<Machine>] = []
  /// Faults that did no harm.
  package var warnings: [LogFault] = []

  /// An empty output.
  package init() {}

  /// Removes everything, and keeps the memory for the next round.
  @_specialize(where Machine == ClusterState)
  package mutating func removeAll() {
    replies.removeAllUnlessEmpty()
    membershipReplies.removeAllUnlessEmpty()
    changes.removeAllUnlessEmpty()
    changeCommands.removeAllUnlessEmpty()
    changeTimes.removeAllUnlessEmpty()
    reads.removeAllUnlessEmpty()
    envelopes.removeAllUnlessEmpty()
    leadership = nil
    membership = nil
    contacts = nil
    refusals.removeAllUnlessEmpty()
    recovery = nil
    installed = nil
    work.removeAllUnlessEmpty()
    warnings.removeAllUnlessEmpty()
  }
}

/// The answer to a read.
package enum ReadOutcome: Hashable, Sendable {
  /// The state has applied at least `index`. It includes every write that was acknowledged before
  /// the read was requested.
  case ready(ReadID, index: LogIndex)
  /// Retry the read with a new ID.
  case failed(ReadID, ClusterError)
}

/// The role of a member, and the leader that it knows.
package struct NodeLeadership: Hashable, Sendable {
  /// The role of this member.
  package var role: RoleName
  /// Nil while the member knows no leader.
  package var leader: ReplicaID?
  /// The term in which the role holds.
  package var term: Term
  /// Of a leader: the index of its first entry. It follows from the term, and is not compared.
  package var termStart = LogIndex.zero

  package init(role: RoleName, leader: ReplicaID?, term: Term) {
    self.role = role
    self.leader = leader
    self.term = term
  }

  package static func == (left: Self, right: Self) -> Bool {
    (left.role, left.leader, left.term) == (right.role, right.leader, right.term)
  }

  package func hash(into hasher: inout Hasher) { hasher.combine(term) }
}

/// An envelope that was refused.
package struct Refused: Hashable, Sendable {
  /// The other member.
  package var replica: ReplicaID
  /// Why the envelope was refused.
  package var reason: EnvelopeRefusal
  /// Whether another member has refused this one, and not the reverse.
  package var isOwn: Bool

  package init(replica: ReplicaID, reason: EnvelopeRefusal, isOwn: Bool) {
    self.replica = replica
    self.reason = reason
    self.isOwn = isOwn
  }
}

/// Long work, which the member's thread must not do itself.
package enum BackgroundWork<Machine: StateMachine>: Sendable {
  /// Write a snapshot (`StateMachine.write`), then call `Node.snapshotEnded`.
  case snapshot(Machine.View, SnapshotMetadata)
}

extension Array {
  /// Keeps the memory. Most arrays of a round are empty, and `removeAll` is not free for them.
  @inlinable
  mutating func removeAllUnlessEmpty() { if !isEmpty { removeAll(keepingCapacity: true) } }
}
