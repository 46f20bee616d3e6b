/// The role of a replica in its shard.
@frozen
public enum ReplicaRole: UInt8, Hashable, Sendable, CaseIterable, CustomStringConvertible {
  /// Handles the shard's writes, and votes.
  case leader = 1
  /// Receives the shard's changes, and votes.
  case follower = 2
  /// Receives the shard's changes and does not vote.
  case learner = 3

  /// Whether the replica counts in the shard's quorum.
  @inlinable
  public var isVoting: Bool { self != .learner }

  public var description: String {
    switch self {
    case .leader: "leader"
    case .follower: "follower"
    case .learner: "learner"
    }
  }
}

/// One replica of a shard.
@frozen
public struct ShardPlacement: Hashable, Sendable, Codable {
  public var shard: ShardID
  public var node: NodeID
  public var role: ReplicaRole
  /// The placement epoch at which this placement was written: a fencing token. The state machine
  /// sets it, and ignores the proposer's value.
  public var leaseEpoch: PlacementEpoch

  @inlinable
  public init(
    shard: ShardID, node: NodeID, role: ReplicaRole, leaseEpoch: PlacementEpoch = .zero
  ) {
    self.shard = shard
    self.node = node
    self.role = role
    self.leaseEpoch = leaseEpoch
  }

  /// Whether both have the same shard, node and role. Their epochs may differ.
  @inlinable
  public func hasSameTopology(as other: ShardPlacement) -> Bool {
    shard == other.shard && role == other.role && node == other.node
  }
}

/// A shard and its replicas.
@frozen
public struct ShardDescriptor: Hashable, Sendable, Codable {
  public var key: ShardKey
  /// The replicas, sorted by node. The order has no meaning.
  public let placements: [ShardPlacement]

  public init(key: ShardKey, placements: [ShardPlacement]) {
    self.key = key
    self.placements =
      placements.isSortedByNode ? placements : placements.sorted { $0.node < $1.node }
  }

  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    self.init(
      key: try fields.decode(ShardKey.self, forKey: .key),
      placements: try fields.decode([ShardPlacement].self, forKey: .placements))
  }

  /// - Parameter placements: Already sorted by node, which is not checked.
  @inlinable
  package init(key: ShardKey, sorted placements: [ShardPlacement]) {
    self.key = key
    self.placements = placements
  }

  /// The leader. A shard in the catalog always has exactly one.
  public var leader: ShardPlacement? { placements.first { $0.role == .leader } }

  /// The replicas that count in the shard's quorum: leader and followers.
  public var voters: [ShardPlacement] { placements.filter { $0.role.isVoting } }

  /// The replicas that do not vote.
  public var learners: [ShardPlacement] { placements.filter { $0.role == .learner } }

  /// The shard's replica on `node`, or nil.
  public func placement(on node: NodeID) -> ShardPlacement? {
    placements.first { $0.node == node }
  }
}

extension [ShardPlacement] {
  fileprivate var isSortedByNode: Bool {
    withUnsafeBufferPointer { all in
      all.indices.dropFirst().allSatisfy { !(all[$0].node < all[$0 - 1].node) }
    }
  }
}
