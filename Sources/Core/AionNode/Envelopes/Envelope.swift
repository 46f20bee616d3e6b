package import AionLog
package import AionModel
package import AionRaft

/// A message from one member to another, with the sender's cluster and instance, by which the
/// receiver decides whether to accept it.
package struct Envelope: Hashable, Sendable {
  package var from: ReplicaID
  package var to: ReplicaID
  /// The sender's cluster.
  package var cluster: ClusterID
  /// Identifies the sender's data directory.
  package var incarnation: Incarnation
  /// How often the sender's data directory has begun to recover.
  package var generation: Generation
  /// Whether the sender is recovering from data loss. Until it has recovered, only members that
  /// know this incarnation count its acknowledgements.
  package var isRecovering: Bool
  /// The highest feature level that the sender knows.
  package var knownLevel: FeatureLevel
  package var body: Body
  /// Only with a heartbeat, its reply or a granted vote.
  package var timing: Timing?
  /// Only beside `timing`. The process adds it, because a `Node` reads no clock.
  package var clock: ClockReport?

  package init(
    from: ReplicaID, to: ReplicaID, cluster: ClusterID, incarnation: Incarnation,
    generation: Generation = 0, isRecovering: Bool = false, knownLevel: FeatureLevel = .first,
    _ body: Body
  ) {
    self.from = from
    self.to = to
    self.cluster = cluster
    self.incarnation = incarnation
    self.generation = generation
    self.isRecovering = isRecovering
    self.knownLevel = knownLevel
    self.body = body
  }

  /// The sender's instance.
  var instance: MemberInstance { .init(from, incarnation, generation) }

  /// The content of an envelope.
  package enum Body: Hashable, Sendable {
    /// A Raft message. If it was forwarded, its sender is not the envelope's.
    case raft(Message)
    /// Founders exchange introductions before any of them votes or acknowledges anything.
    case introduction(Introduction)
    /// The sender refuses the receiver's envelopes, for this reason.
    case refusal(EnvelopeRefusal)
    /// A leader offers a snapshot to a follower.
    case snapshotOffer(SnapshotOffer)
    /// A leader sends a part of a snapshot file.
    case snapshotChunk(SnapshotChunk)
    /// A follower reports its progress with a snapshot.
    case snapshotProgress(SnapshotProgress)
    /// A recovering member asks the leader to record its new incarnation in the log.
    case readmission(Readmission)
  }
}

/// What the members tell each other for the expiry of keys.
package struct ClockReport: Hashable, Sendable {
  /// The sender's wall clock.
  package let time: WallTime
  /// From a leader: no key with a later deadline is due. Unless it is sent, it equals `time`.
  package var horizon: WallTime

  package init(time: WallTime) {
    self.time = time
    horizon = time
  }
}

/// One instance of a member: the member's ID, and the incarnation and generation of its data
/// directory.
///
/// A member that begins to recover from data loss is a new instance of the same member. Votes and
/// acknowledgements of its earlier instances no longer count.
package typealias MemberInstance = GroupRecord.Life

/// The instances that a founder knows. A founder is introduced once every other founder has sent it
/// an introduction that contains its own instance.
package struct Introduction: Hashable, Sendable {
  /// The known instances of members, the sender included.
  package var instances: [MemberInstance]
  /// Whether the sender asks for an introduction in return.
  package var wantsAnswer: Bool

  package init(instances: [MemberInstance], wantsAnswer: Bool) {
    self.instances = instances
    self.wantsAnswer = wantsAnswer
  }
}

/// The request of a recovering member to be readmitted.
package struct Readmission: Hashable, Sendable {
  /// The member's former incarnations, oldest first. Only its own directory knows them.
  package var formers: [Incarnation]
  /// The member's term, as far as its disk still has it. The member ignores leaders of earlier
  /// terms.
  package var term: Term

  package init(formers: [Incarnation], term: Term) {
    self.formers = formers
    self.term = term
  }
}

/// Why an envelope was refused.
package enum EnvelopeRefusal: Hashable, Sendable {
  /// The sender belongs to another cluster.
  case otherCluster(ClusterID)
  /// The group knows the sender's ID by another data directory: the sender's is new, or an old
  /// copy. The operator must replace the member by a membership change, under a new ID. A damaged
  /// directory that recovers is readmitted instead.
  case otherIncarnation(known: Incarnation)
}
