import AionModel

/// The outcome of a plan.
protocol PlanStatus: Sendable, CustomStringConvertible {
  var isApplied: Bool { get }
}

extension ReplicaRepairStatus: PlanStatus {}
extension LeadershipTransferStatus: PlanStatus {}

/// A plan that replaces the placements of one shard.
protocol PlacementPlan: Sendable, CustomStringConvertible {
  associatedtype Status: PlanStatus

  var shard: ShardKey { get }
  var expected: [ShardPlacement] { get }
  var placements: [ShardPlacement] { get }
  /// The load that the plan moves to even it; nil if the plan has another reason.
  var loadMove: LoadMove? { get }
  /// Whether it does nothing but replace a leader that is down or suspect.
  var isFailover: Bool { get }

  static func applied(_ epoch: PlacementEpoch) -> Status
  static var lostQuorum: Status { get }
  /// The status of a plan whose new node can no longer take a replica.
  static var unfitNode: Status { get }
  static var staleLoad: Status { get }
  static var noChange: Status { get }
  static var unknownShard: Status { get }
  /// The status of a plan when the shard's placements are not the expected ones.
  func stale(_ current: [ShardPlacement]) -> Status
}

extension ReplicaRepairPlan: PlacementPlan {
  typealias Status = ReplicaRepairStatus
}

extension PlacementPlan where Status == ReplicaRepairStatus {
  var isFailover: Bool { false }

  static func applied(_ epoch: PlacementEpoch) -> Status { .applied(epoch) }
  static var lostQuorum: Status { .skippedLostQuorum }
  static var unfitNode: Status { .skippedUnfitNode }
  static var staleLoad: Status { .skippedStaleLoad }
  static var noChange: Status { .skippedNoChange }
  static var unknownShard: Status { .skippedUnknownShard }

  func stale(_ current: [ShardPlacement]) -> Status {
    current.hasSameTopology(as: placements) ? .skippedNoChange : .skippedStalePlacement
  }
}

extension LeadershipTransferPlan: PlacementPlan {
  typealias Status = LeadershipTransferStatus

  var isFailover: Bool { if case .leaderDown = reason { true } else { false } }

  static func applied(_ epoch: PlacementEpoch) -> Status { .applied(epoch) }
  static var lostQuorum: Status { .skippedLostQuorum }
  /// A transfer adds no replica. If a caller makes such a plan, it does not match the shard.
  static var unfitNode: Status { .skippedStalePlacement }
  static var staleLoad: Status { .skippedStaleLoad }
  static var noChange: Status { .skippedAlreadyLeader }
  static var unknownShard: Status { .skippedUnknownShard }

  func stale(_ current: [ShardPlacement]) -> Status {
    switch current.first(where: { $0.role == .leader })?.node {
    case to: .skippedAlreadyLeader
    case from: .skippedStalePlacement
    default: .skippedStaleLeader
    }
  }
}

extension [ShardPlacement] {
  func hasSameTopology(as other: [ShardPlacement]) -> Bool {
    func inOrder(_ placements: [ShardPlacement]) -> [ShardPlacement] {
      placements.sorted { $0.node < $1.node }
    }
    return count == other.count
      && zip(inOrder(self), inOrder(other)).allSatisfy { $0.hasSameTopology(as: $1) }
  }
}
