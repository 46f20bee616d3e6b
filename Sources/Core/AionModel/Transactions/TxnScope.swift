/// The shards that a distributed transaction reads or writes.
public enum TxnScope: Hashable, Sendable, Codable {
  /// No shard; only data of this process.
  case local
  case singleShard(ShardKey)
  /// Reads several shards at one log index.
  case readOnlyMultiShard(snapshot: SnapshotTimestamp, shards: [ShardKey])
  /// Writes several shards by a two-phase commit, which `coordinator` drives.
  case multiShardWrite(coordinator: NodeID, shards: [ShardKey])

  /// The shards in the order given; empty for `local`.
  public var shards: [ShardKey] {
    switch self {
    case .local: []
    case .singleShard(let shard): [shard]
    case .readOnlyMultiShard(_, let shards), .multiShardWrite(_, let shards): shards
    }
  }

  private enum SingleShardCodingKeys: String, CodingKey { case _0 = "shard" }
}

extension TxnScope {
  /// Checks the shard and timestamp of a fragment against its transaction's scope.
  ///
  /// A local scope accepts every fragment, and nil values are accepted.
  ///
  /// - Parameters:
  ///   - label: Names the fragment in the error.
  ///   - shard: The shard that the fragment works on.
  ///   - snapshot: The timestamp at which it reads.
  /// - Throws: `ClusterError.fragmentOutsideScope`
  public func validateFragment(
    label: String, shard: ShardKey?, snapshot: SnapshotTimestamp?
  ) throws(ClusterError) {
    switch self {
    case .local:
      return
    case .singleShard(let expected):
      guard let shard, shard != expected else { return }
      throw .fragmentOutsideScope(label: label, .shard(shard))
    case .readOnlyMultiShard(let expected, let shards):
      if let snapshot, snapshot != expected {
        throw .fragmentOutsideScope(label: label, .snapshot(snapshot, expected: expected))
      }
      try Self.require(shard, in: shards, label: label)
    case .multiShardWrite(_, let shards):
      try Self.require(shard, in: shards, label: label)
    }
  }

  private static func require(
    _ shard: ShardKey?, in shards: [ShardKey], label: String
  ) throws(ClusterError) {
    guard let shard, !shards.contains(shard) else { return }
    throw .fragmentOutsideScope(label: label, .shard(shard))
  }
}
