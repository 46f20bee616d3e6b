public import AionModel

/// What a client asks of one row.
public enum RowOperation: Hashable, Sendable {
  case get(String)
  case put(String, String)
  /// Adds to a number, and answers the sum. A row that is missing or no number counts as 0.
  case add(String, Int64)

  public var key: String {
    switch self {
    case .get(let key), .put(let key, _), .add(let key, _): key
    }
  }
}

/// The answer to a `RowOperation`.
public enum RowReply: Hashable, Sendable {
  /// The row's value, after the operation.
  case value(String?)
  /// Nothing was done: ask the shard's leader.
  case notLeader
  /// The write may or may not take effect.
  case unknown
}

/// One entry of a shard's log.
public struct StoreEntry: Hashable, Sendable {
  /// What the entry does.
  public enum Change: Hashable, Sendable {
    case write(RowOperation)
    /// Written by a leader for a new epoch or new voters. Rows outside the range go.
    case mark(ShardRange)
  }

  public var epoch: PlacementEpoch
  public var change: Change

  public init(epoch: PlacementEpoch, change: Change) { (self.epoch, self.change) = (epoch, change) }
}

/// A message between two replicas of a shard.
public struct PeerMessage: Hashable, Sendable {
  /// What the message says.
  public enum Body: Hashable, Sendable {
    /// From the leader: the entries after a position, and the offset that is acknowledged.
    case append(after: ReplicaPosition, [StoreEntry], acknowledged: UInt64)
    /// From the leader, if it no longer has the entries that a follower lacks.
    case copy(ShardCopy)
    /// From a follower: its last entry and its last applied one, both on disk.
    case state(last: ReplicaPosition, applied: ReplicaPosition)
  }

  public var shard: ShardKey
  public var from: ShardReplica
  public var to: ShardReplica
  /// The leader's epoch; in an answer, the highest that the follower knows.
  public var epoch: PlacementEpoch
  /// Counts the leader's messages. An answer repeats it, and so confirms earlier reads.
  public var number: UInt64
  public var body: Body

  public init(
    shard: ShardKey, from: ShardReplica, to: ShardReplica, epoch: PlacementEpoch, number: UInt64,
    body: Body
  ) {
    (self.shard, self.from, self.to) = (shard, from, to)
    (self.epoch, self.number, self.body) = (epoch, number, body)
  }
}

/// A change of a node's disk.
public enum DiskRecord: Hashable, Sendable {
  case copy(ShardKey, ShardCopy)
  /// Replaces the entries after an offset.
  case entries(ShardKey, after: UInt64, [StoreEntry])
  case drop(ShardKey)
}

/// What a node has to do. The records must be on disk before a message or a reply leaves.
public struct StoreEffects: Sendable {
  public var records: [DiskRecord] = []
  public var messages: [(address: String, message: PeerMessage)] = []
  public var replies: [(request: UInt64, reply: RowReply)] = []

  public init() {}
}
