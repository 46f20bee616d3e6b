public import AionModel

/// The part of a database that stores and replicates shards on one node. A `ShardHost` calls it.
/// Docs/Shards/EnginePromises.md has the eight promises that it must keep.
///
/// Calls for different shards overlap; those for one shard do not. If a call throws, its error is
/// shown by `aionctl shards why`, the shard gets another leader, and the call is repeated.
public protocol ShardEngine: Sendable {
  /// The copies on this node's disk. One that is corrupt is left out, or says so in its status; it
  /// is never listed as a shorter log. One that takes long to open may be listed as opening.
  func replicas() async throws -> [StoredReplica]

  /// Creates the replica if there is none, and puts the assignment in force. Returns without
  /// waiting for other nodes, once all entries that the replica has written or taken are on disk.
  func assign(_ assignment: ShardAssignment) async throws -> ShardStatus

  /// Called about once a second for a leader, less often for a follower, and many times a second
  /// while the control plane waits for the replica. It should hang if the replica does.
  func status(of shard: ShardKey) async throws -> ShardStatus

  /// The statuses of many replicas at once, which costs a node with thousands of them less. Leave
  /// out each replica for which `status` would throw or hang; the host then asks for it singly. It
  /// does so for all if this takes over 250 ms, so other calls may overlap with this one.
  func statuses(of shards: [ShardKey]) async -> [ShardKey: ShardStatus]

  /// Stops the replica and deletes its copy. There may be none.
  func drop(_ shard: ShardKey) async throws

  /// False if the rows are on storage that all nodes share, so that every replica has all of them.
  /// A copy that `replicas` does not list is then not lost, provided that `assign` still returns a
  /// position above zero for it. The host reads this once, at its start.
  ///
  /// Never return false from an engine that has rows on its own disk. An engine on shared storage
  /// must return false if it reports offsets above 0, or may lose the host's directory. A seal that
  /// waits for lost copies or lost disks then ends once the nodes of all voters have answered, and
  /// a restore of the control plane needs no force.
  ///
  /// The host also considers shared storage for a copy that it has seen with an epoch, but never
  /// with an offset above 0. In both cases it first parks the replica, so that it takes no entries,
  /// and reads its position. At position zero the copy is missing, and at any other it votes at
  /// once. So a wrong declaration does not make an empty copy vote.
  var keepsLocalCopies: Bool { get }
}

extension ShardEngine {
  /// By default the rows are on this node's disk, and can be lost with it.
  public var keepsLocalCopies: Bool { true }

  /// By default each replica is asked singly.
  public func statuses(of shards: [ShardKey]) async -> [ShardKey: ShardStatus] { [:] }
}

/// The state of a replica, as its engine knows it.
public struct ShardStatus: Hashable, Sendable, Codable {
  /// The last entry on disk.
  public var position: ReplicaPosition
  /// Of a leader: the last entry that it has acknowledged, or could. A leader whose
  /// `acknowledged` stays behind its `position` without advancing is stalled, and is failed over.
  public var acknowledged: ReplicaPosition
  /// Why the replica does not want to lead, such as a failed write; nil if it is willing. If it is
  /// the furthest voter, it may still get the duty `feed` at a new epoch.
  public var objection: String?
  /// With reported leadership: set while this replica leads.
  public var election: ShardElection?
  /// With granted leadership: why the copy cannot be trusted, such as a failed checksum. It counts
  /// no more, and is dropped and filled again once a majority does without it.
  public var damage: String?
  /// Why the engine cannot carry out `ShardAssignment.plannedSplit`. The shard then stays whole.
  public var splitRefusal: String?
  /// Of a leader: how far each other replica has its log, or the copy that it is being sent. A
  /// voter that makes no progress is then shown, and replaced. Nil if the engine does not say.
  public var followers: [NodeID: ReplicaPosition]?
  /// Of a leader: the bytes that its copy takes on the disk; an estimate will do. Placement then
  /// knows where the shard fits, and evens out bytes. Nil if the engine does not say.
  ///
  /// The host reports a size when it has changed by more than an eighth.
  public var size: ByteCount?

  public init(
    position: ReplicaPosition, acknowledged: ReplicaPosition = .zero, objection: String? = nil,
    election: ShardElection? = nil
  ) {
    self.position = position
    self.acknowledged = acknowledged
    self.objection = objection
    self.election = election
  }
}

/// An election that a replica has won in its engine.
public struct ShardElection: Hashable, Sendable, Codable {
  /// Above zero, and higher for each later leader.
  public var term: UInt64
  /// The committed voters, with the leader. A voter that is no longer named drops its copy.
  public var voters: [NodeID]

  package init(term: UInt64, voters: [NodeID]) {
    self.term = term
    self.voters = voters
  }
}

/// A copy of a shard on a node's disk.
public struct StoredReplica: Hashable, Sendable, Codable {
  public var shard: ShardKey
  public var position: ReplicaPosition
  /// The start of its range. By it a restored control plane repeats the splits since its backup.
  public var start: [UInt8]
  /// Optional, so that values which earlier releases have encoded still decode.
  private var opening: Bool?

  /// Whether the engine does not know the position yet.
  public var isOpening: Bool { opening == true }

  /// A copy that is still being opened, as in a crash recovery. It has no vote, and gets no
  /// assignment. The host registers at once, and asks for the list again until the copy is open.
  ///
  /// The host calls `replicas` five times a second until the copy has its position. Meanwhile the
  /// copy is not lost, and a restore waits for it. Without progress it is replaced after
  /// `replace_after`, so `drop` may be called for it.
  public init(opening shard: ShardKey) {
    self.init(shard: shard, position: .zero, start: [])
    opening = true
  }

  public init(shard: ShardKey, position: ReplicaPosition, start: [UInt8]) {
    self.shard = shard
    self.position = position
    self.start = start
  }
}
