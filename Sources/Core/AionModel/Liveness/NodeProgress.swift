/// The replication progress of a node, as its agent reports it.
public struct NodeProgress: Hashable, Sendable {
  /// The applied position in the log that all shards share; nil if there is no such log.
  public var applied: ApplyPosition?
  /// The applied positions in shards that have their own logs. Report every replica of the node:
  /// without the positions of followers, a failover cannot choose the voter that is furthest.
  public var shards: [ShardKey: ApplyPosition]

  /// The maximum number of shards in one heartbeat. An agent sends more in several heartbeats.
  public static let shardLimit = 16_384

  public init(applied: ApplyPosition? = nil, shards: [ShardKey: ApplyPosition] = [:]) {
    self.applied = applied
    self.shards = shards
  }

  /// The shards that fit into one heartbeat, by ascending key.
  public var reportedShards: [(shard: ShardKey, applied: ApplyPosition)] {
    shards.sorted { $0.key < $1.key }.prefix(Self.shardLimit)
      .map { (shard: $0.key, applied: $0.value) }
  }

  /// The applied position of a shard: in its own log, else in the common one.
  public func position(in shard: ShardKey) -> ShardPosition? {
    if let own = shards[shard] { return .inOwnLog(own) }
    return applied.map { .inCommonLog($0) }
  }
}

/// An applied position and the log that it belongs to. Positions of different logs cannot be
/// compared.
public enum ShardPosition: Hashable, Sendable {
  case inOwnLog(ApplyPosition)
  case inCommonLog(ApplyPosition)

  /// Whether it is at or after `target`; false if `target` is in another log.
  public func hasReached(_ target: ShardPosition) -> Bool {
    switch (self, target) {
    case (.inOwnLog(let own), .inOwnLog(let target)): own >= target
    case (.inCommonLog(let own), .inCommonLog(let target)): own >= target
    default: false
    }
  }
}
