import AionModel

/// Limits of one maintenance pass.
public struct ReplicationMaintenanceOptions: Hashable, Sendable {
  public var repair: ReplicaRepairOptions
  public var leadership: LeadershipBalanceOptions
  /// Limits on moving replicas for spread and even load, and on removing voters above the
  /// replication factor; nil: neither load nor surplus voters matter.
  public var replicaBalance: ReplicaBalanceOptions?
  /// The maximum number of moves for a wider spread in a pass without `replicaBalance`.
  public var maxSpreadMoves = 0

  public init(
    repair: ReplicaRepairOptions = ReplicaRepairOptions(),
    leadership: LeadershipBalanceOptions = LeadershipBalanceOptions(),
    replicaBalance: ReplicaBalanceOptions? = nil
  ) {
    self.repair = repair
    self.leadership = leadership
    self.replicaBalance = replicaBalance
  }
}

extension ReplicationMaintenanceOptions {
  var goals: BalanceGoals {
    if replicaBalance != nil { return [.everySpread, .load, .noSurplus] }
    return maxSpreadMoves > 0 ? .everySpread : []
  }

  func mends(_ policy: ReplicaPlacementPolicy) -> Bool {
    maxSpreadMoves > 0 && !policy.spreadAttributes.isEmpty
  }
}
