public import AionModel

/// The status of a member, for operators (aion.v1.ServiceStatus).
public struct ServiceStatus: Hashable, Sendable, Codable {
  /// The role of a member in its group.
  public enum Role: UInt8, Hashable, Sendable, CaseIterable {
    case leader = 1
    case follower = 2
    case candidate = 3
    case learner = 4
  }

  /// A member of the group, as the one that is asked knows it.
  public struct Member: Hashable, Sendable, Codable {
    /// The member's number, name and address.
    public var peer: PeerIdentity
    /// Whether the member is a voter; if not, it is a learner.
    public var votes: Bool
    /// The index up to which the member has the leader's log. Only the leader knows it; nil on
    /// other members.
    public var matched: LogIndex?
    /// The highest feature level that it knows; nil while it does not answer.
    package var knownLevel: FeatureLevel?

    package init(peer: PeerIdentity, votes: Bool, matched: LogIndex? = nil) {
      self.peer = peer
      self.votes = votes
      self.matched = matched
    }
  }

  /// A node that is being drained.
  public struct Drain: Hashable, Sendable, Codable {
    public var node: NodeID
    /// Replicas that are still on it, of all databases; with 0 the node can be removed.
    package var replicasLeft: Int
    /// The obstacle that keeps replicas on it, and what to do; nil while the drain goes on.
    public var obstacle: String?
    /// Whether the obstacle is only that the leader moves no replicas automatically. The engine or
    /// an operator may be moving them.
    package var isManual = false
    /// The progress of one of its shards' copies, in words. Only the leader knows it.
    package var activity: String?

    /// Whether the node cannot become empty before somebody removes the obstacle.
    package var isBlocked: Bool { obstacle != nil && !isManual }

    package init(node: NodeID, replicasLeft: Int, obstacle: String? = nil) {
      self.node = node
      self.replicasLeft = replicasLeft
      self.obstacle = obstacle
    }
  }

  /// A node that has voters although it lacks a required attribute.
  public struct UnfitNode: Hashable, Sendable, Codable {
    public var node: NodeID
    /// The voters on it, of all databases.
    public var voters: Int
    /// The attributes that it lacks, as `key=value`, separated by commas.
    public var missing: String

    package init(node: NodeID, voters: Int, missing: String) {
      self.node = node
      self.voters = voters
      self.missing = missing
    }
  }

  public var cluster: ClusterID
  /// The member that reports this status.
  public var replica: PeerIdentity
  /// The member's role in its group.
  public var role: Role
  /// The leader as this member knows it; nil if it knows none.
  public var leader: ReplicaID?
  public var term: Term
  /// The member's commit index.
  public var committed: LogIndex
  /// The index up to which the member has applied the log.
  public var applied: LogIndex
  /// The index of the last entry in the member's log.
  public var last: LogIndex
  /// The entry up to which the newest snapshot reaches; 0 without one.
  public var snapshot: LogIndex
  /// The versions of the member's state, which may lag behind the leader's.
  public var catalogVersion: CatalogVersion
  public var placementEpoch: PlacementEpoch
  /// Writes that wait for the member to propose them.
  public var queuedWrites: Int
  /// The problem that keeps the member from its work, in words; nil if there is none.
  public var problem: String?
  /// The members, in the order of their ids.
  public var members: [Member]
  /// The release of the program.
  public var release: String
  /// The size of the member's data directory; nil if it is not known.
  public var usedSpace: ByteCount?
  /// The free space on the disk of that directory; nil if it is not known.
  public var freeSpace: ByteCount?
  /// The group's feature level.
  public var featureLevel = FeatureLevel.first
  /// Nodes that are being drained, by name.
  public var drains: [Drain] = []
  /// The nodes that have voters although they lack an attribute that this member requires.
  package var unfitNodes: [UnfitNode] = []
  /// PostgreSQL clients that follow the catalog here; nil where the member has no address for them.
  public var followers: Streams?
  /// A PostgreSQL whose standbys are on nodes; nil where the member asks none.
  public var postgres: Primary?
  /// The setting that keeps this member from maintaining shards by itself; nil if there is none.
  package var maintenanceOff: String?
  /// Whether it adds and replaces voters of granted and reported shards all the same.
  /// Optional, so that a coded status without this key decodes.
  package var onlyKeepsVoters: Bool?
  package var isMaintenancePaused = false
  /// The settings of placement in which other members differ, in words; nil if there are none.
  package var differingSettings: String?
  /// Warnings about its certificates and tokens, its backups, and the lock of its directory.
  package var accessWarnings: [String] = []
  /// Files that were deleted under it. Unlike `problem`, this does not keep a leader from writing.
  package var lostFiles: String?
  /// That its disks or links are slow, in words. This does not keep a leader from writing either.
  package var slowness: String?
  /// Only in the answer to a compaction: the old files that stay, with the reasons.
  package var keptFiles: String?
  /// The group's newest backup that this member knows of.
  package var lastBackup: WallTime?
  /// The old backups in its folder that it does not delete, in words. They are no problem.
  package var leftOverBackups: String?
  /// The member's log has the changes after this time, for `aionlog history` and an undo.
  package var historyStart: WallTime?

  /// All that is wrong with the member, the worst first.
  package var problems: [String] { [problem, lostFiles, slowness].compactMap(\.self) }

  /// The `problem` of a member that was removed begins with these words.
  package static let removalWords = "it was removed from its group"

  /// The `problem` of an initial member that waits for the others begins with these words.
  package static let foundingWords = "not all founders have met it yet"

  /// The `problem` of a member without room.
  package static let fullDiskWords = "its disk is full"

  /// Whether the member knows that it was removed. `members` still has it if it was down then.
  package var wasRemoved: Bool { problem?.hasPrefix(Self.removalWords) == true }

  /// Such a member cannot lead, and confirms its reads alone.
  package var isFullSoleVoter: Bool {
    problem == Self.fullDiskWords
      && members.filter(\.votes).map(\.peer.replica) == [replica.replica]
  }

  package init(cluster: ClusterID, replica: PeerIdentity, role: Role) {
    self.cluster = cluster
    self.replica = replica
    self.role = role
    leader = nil
    term = .zero
    committed = .zero
    applied = .zero
    last = .zero
    snapshot = .zero
    catalogVersion = .zero
    placementEpoch = .zero
    queuedWrites = 0
    problem = nil
    members = []
    release = ""
    usedSpace = nil
    freeSpace = nil
  }
}

extension ServiceStatus.Role: Codable {
  public init(from decoder: any Decoder) throws { self = try decoder.named() }
  public func encode(to encoder: any Encoder) throws { try encoder.put("\(self)") }
}
