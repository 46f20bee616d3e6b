/// A database, as the caller identified it.
public enum DatabaseReference: Hashable, Sendable, CustomStringConvertible {
  case id(DatabaseID)
  case name(String)

  public var description: String {
    switch self {
    case .id(let id): "\(id)"
    case .name(let name): "\"\(name)\""
    }
  }
}

/// An operation that the cluster's own databases do not allow.
public enum DatabaseOperation: String, Hashable, Sendable, CaseIterable {
  case drop
  case rename
}

/// A limit of the replicated state; its value is in `Limits`.
public enum ClusterLimit: String, Hashable, Sendable, CaseIterable {
  case placementsPerShard = "placements of a shard"
  case shardsPerTransaction = "shards of a transaction"
  case commandsPerBatch = "commands of a batch"
  case commandBatchLength = "bytes of a command batch"
  case passwordHashLength = "bytes of a password hash"
  case unansweredPerSession = "unanswered writes of a session"
  case unansweredOutcomesLength = "bytes of unanswered outcomes of a session"
  /// All 2^32 - 1 database ids were used.
  case databaseIDs = "database ids"
}

/// Why a shard's placements are invalid.
public enum PlacementProblem: Hashable, Sendable {
  case empty
  case duplicateNode(NodeID)
  /// A shard has exactly one leader.
  case leaders(count: Int)
  /// A placement has the number of another shard.
  case otherShard(ShardID)
}

/// Why a transaction's scope is invalid.
public enum ScopeProblem: Hashable, Sendable {
  case noShards
  case duplicateShard(ShardKey)
}

/// How a fragment contradicts its transaction's scope.
public enum FragmentProblem: Hashable, Sendable {
  /// The fragment's shard is not in the scope.
  case shard(ShardKey)
  /// The fragment reads at another timestamp than the transaction.
  case snapshot(SnapshotTimestamp, expected: SnapshotTimestamp)
}

/// A version that is not the expected one.
public enum VersionMismatch: Hashable, Sendable {
  case catalogVersion(expected: CatalogVersion, current: CatalogVersion)
  case placementEpoch(expected: PlacementEpoch, current: PlacementEpoch)
}

/// The limit that is reached at the moment.
public enum BusyReason: Hashable, Sendable {
  /// The queue of writes that wait for the log, or of reads that wait for the leader's
  /// confirmation.
  case queueFull(limit: Int)
  /// The size of the entries that wait for a quorum.
  case uncommittedBytes(limit: ByteCount)
  /// A leadership transfer is in progress.
  case transferringLeadership
  /// The fragments that a node executes at a time.
  case fragments(limit: Int)
  /// The size of the plans of these fragments.
  case fragmentBytes(limit: ByteCount)
  /// The memory of the idempotency keys that are too young to go.
  case idempotencyKeys(limit: ByteCount)
}
