/// One replica of a shard: a node, a disk and one placing. A node that is placed again, or returns
/// with another disk, is another replica, so late answers of the old one count for nothing.
public struct ShardReplica: Hashable, Sendable, Codable, CustomStringConvertible {
  public var node: NodeID
  /// Tells the replicas of one shard on one node apart. It stays the same within a leader's epoch.
  public var placing: PlacementEpoch

  public init(node: NodeID, placing: PlacementEpoch) {
    self.node = node
    self.placing = placing
  }

  public var description: String { "\(node)#\(placing)" }
}

/// The place of an entry in the log of a shard. The epochs are compared first.
public struct ReplicaPosition: Hashable, Comparable, Sendable, Codable, CustomStringConvertible {
  /// The epoch of the leader that wrote the entry; for an engine that elects, its term.
  public var epoch: PlacementEpoch
  /// The number of the entry, in the engine's own unit.
  public var offset: UInt64

  /// The position of an empty log.
  public static let zero = ReplicaPosition(epoch: .zero, offset: 0)

  public init(epoch: PlacementEpoch, offset: UInt64) {
    self.epoch = epoch
    self.offset = offset
  }

  public static func < (left: Self, right: Self) -> Bool {
    (left.epoch, left.offset) < (right.epoch, right.offset)
  }

  public var description: String { "\(epoch):\(offset)" }
}

/// The shard from which a split has made another one.
public struct ShardOrigin: Hashable, Sendable, Codable {
  public var shard: ShardID
  /// Its last position before the split.
  public var position: ReplicaPosition

  public init(shard: ShardID, position: ReplicaPosition) {
    self.shard = shard
    self.position = position
  }
}

/// The random number that a host keeps in its engine's directory.
package struct DiskID: Identity {
  package var rawValue: UInt64

  package init(rawValue: UInt64) { self.rawValue = rawValue }
}
