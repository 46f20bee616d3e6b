package import AionCatalog
package import AionModel

/// A host's heartbeat, with its reports. The answer has the assignments that have changed.
package struct HostRequest: Hashable, Sendable {
  package var heartbeat: Heartbeat
  package var disk: DiskID
  package var leadership: LeadershipKind
  /// Counts the requests of one process.
  package var sequence: UInt64 = 0
  /// The version of the assignments that the host has. The leases that it revokes have ended.
  package var known = LogIndex.zero
  /// From the newest answer.
  package var round: UInt64 = 0
  /// Whether the answer is to wait for a change, for a quarter of the time to live at most.
  package var waits = false
  /// Whether the host is about to stop, and wants its leaders to move.
  package var isLeaving = false
  /// Whether the engine had copies when the process started, and no catalog has accepted them yet.
  package var bringsReplicas = false
  package var reports: [ReplicaReport] = []
  /// Of the replicas that have made progress since they were last named here.
  package var activities: [ShardKey: ShardActivity] = [:]
  /// The copies without an assignment; all copies while a restore is not confirmed.
  package var stored: [HeldCopy]?
  /// Nil from a basic host.
  package var inventory: InventorySummary?
  /// Whether the engine can split a shard; nil if the host does not say.
  package var splits: Bool?
  /// As in `ShardEngine`.
  package var keepsLocalCopies = true
  /// Nil from a basic host.
  package var space: DiskSpace?
  /// Of the shards that it leads: those that have changed by an eighth, or all if they are wanted.
  package var sizes: [ShardKey: ByteCount] = [:]
  /// Whether these are the last of the sizes that `HostAnswer.wantsSizes` has asked for.
  package var hasSentAllSizes = false

  package struct InventorySummary: Hashable, Sendable {
    package var mark: ClusterMark?
    /// The highest version or granted epoch on the disk when the process started.
    package var highest = LogIndex.zero
    /// The copies without an assignment, including those that are being deleted.
    package var unassigned = 0
    /// The last one that is synced.
    package var stamp: DiskStamp?

    package init() {}
  }

  /// The most reports in one request, and the most sizes and activities.
  package static let reportLimit = 8_192

  package init(_ heartbeat: Heartbeat, disk: DiskID, leadership: LeadershipKind) {
    self.heartbeat = heartbeat
    self.disk = disk
    self.leadership = leadership
  }

  package var node: NodeID { heartbeat.node }
  package var longestWait: Duration {
    waits ? HostTime.longestWait(ttl: heartbeat.timeToLive.duration) : .zero
  }

  package var traits: HostTraits { HostTraits(hasInventory: inventory != nil, splits: splits) }

  package var identity: HostIdentity {
    HostIdentity(node: node, agent: heartbeat.agent, disk: disk, leadership: leadership)
  }
}

/// What a replica is, after its engine has carried out an assignment.
package struct ReplicaReport: Hashable, Sendable {
  package var shard: ShardKey
  /// Of that assignment.
  package var revision: LogIndex
  package var placing: Placing
  /// nil if the engine has failed.
  package var position: ReplicaPosition?
  /// Whether a leader has acknowledged the entry that it wrote for the assignment.
  package var isConfirmed = false
  /// Why the engine has failed, or declines to lead.
  package var problem: String?
  package var election: ShardElection?
  package var loss: CopyLoss?
  package var splitRefusal: String?
  package var stall: Stall?
  /// From a leader that commits: the voters that make no progress, ascending.
  package var behind: [NodeID] = []
  /// Whether the problem is only that the copy is still being opened.
  package var isOpening = false
  /// For how long it has had no position, or these voters behind. So an election of the control
  /// plane does not put off their replacement.
  package var troubledFor = Duration.zero

  package init(shard: ShardKey, revision: LogIndex, placing: Placing) {
    self.shard = shard
    self.revision = revision
    self.placing = placing
  }

  /// Whether the control plane needs it although the shard is at rest.
  var isUnusual: Bool { problem != nil || election != nil || stall != nil || !behind.isEmpty }

  func hasSameHealth(as other: ReplicaReport?) -> Bool {
    problem == other?.problem && election == other?.election && stall == other?.stall
      && behind == other?.behind ?? []
  }
}

/// How a replica is too slow.
package enum Stall: UInt8, CaseIterable, Sendable {
  /// A leader's writes are not acknowledged.
  case unacknowledged = 1
  /// So it seems, but the engine has never shown that it keeps `acknowledged` current.
  case unproven = 2
  /// A call of the engine does not return.
  case silent = 3
}

/// Why a replica does not count.
package enum CopyLoss: UInt8, CaseIterable, Sendable {
  /// The copy had entries, and is gone.
  case missing = 1
  /// The copy is there, and cannot be trusted.
  case damaged = 2
  /// The copy is not there, and may never have been.
  case doubtful = 3
}

package struct HostAnswer: Hashable, Sendable {
  package var heartbeat: HeartbeatAnswer
  /// The log index of the assignments; zero if there are none, because the node is not live or a
  /// restore is not confirmed.
  package var version = LogIndex.zero
  /// The version since which they have changed; nil if they are complete.
  package var since: LogIndex?
  package var assignments: [ShardAssignment] = []
  package var removed: [ShardKey] = []
  /// When it changes, the host sends its reports again. Each leader has its own numbers.
  package var round: UInt64 = 0
  /// The host reports the positions of the shards that it shares with these nodes.
  package var probed: [NodeID] = []
  package var awaitsConfirmation = false
  /// The listed copies that may be deleted, each with `HeldCopy.version`.
  package var deletions: [ShardKey: LogIndex] = [:]
  /// From feature level 3 on, with assignments.
  package var mark: ClusterMark?
  /// Whether this leader has not been told the sizes of all shards that the host leads.
  package var wantsSizes = false
  /// After a restore, a replica whose assignment is omitted goes on without a lease, until its
  /// listed copy is among these. Nil if it must stop at once.
  package var stops: [ShardKey]?
  package var featureLevel = FeatureLevel.first

  package init(_ heartbeat: HeartbeatAnswer) { self.heartbeat = heartbeat }
}
