public import AionModel

// The signatures from before functions took observations. A default argument keeps calls compiling,
// but not a reference to a function by its full name, or a method that fulfils a caller's protocol.

/// The same without observations.
public func planLearnerPromotions(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], caughtUp: Set<ReplicaCatchupKey>,
  load: [NodeID: ReplicaCounts]?, policy: ReplicaPlacementPolicy, options: ReplicaRepairOptions
) -> [ReplicaRepairPlan] {
  planLearnerPromotions(
    of: shards, on: nodes, caughtUp: caughtUp, load: load, policy: policy, options: options,
    observed: ClusterObservations())
}

/// The same without observations.
public func planReplicaRepairs(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], load: [NodeID: ReplicaCounts]?,
  policy: ReplicaPlacementPolicy, options: ReplicaRepairOptions
) -> [ReplicaRepairPlan] {
  planReplicaRepairs(
    of: shards, on: nodes, load: load, policy: policy, options: options,
    observed: ClusterObservations())
}

/// The same without observations.
public func planReplicaBalance(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], caughtUp: Set<ReplicaCatchupKey>,
  load: [NodeID: ReplicaCounts]?, policy: ReplicaPlacementPolicy, repair: ReplicaRepairOptions,
  options: ReplicaBalanceOptions
) -> [ReplicaRepairPlan] {
  planReplicaBalance(
    of: shards, on: nodes, caughtUp: caughtUp, load: load, policy: policy, repair: repair,
    options: options, observed: ClusterObservations())
}

/// The same without observations.
public func planLeadershipBalance(
  of shards: [ShardDescriptor], on nodes: [NodeDescriptor], load: [NodeID: ReplicaCounts]?,
  policy: ReplicaPlacementPolicy, options: LeadershipBalanceOptions
) -> [LeadershipTransferPlan] {
  planLeadershipBalance(
    of: shards, on: nodes, load: load, policy: policy, options: options,
    observed: ClusterObservations())
}

/// The same without observations.
public func maintainReplication(
  of database: DatabaseID, on plane: some ControlPlane, caughtUpLearners: Set<ReplicaCatchupKey>,
  policy: ReplicaPlacementPolicy, options: ReplicationMaintenanceOptions
) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
  try await maintainReplication(
    of: database, on: plane, caughtUpLearners: caughtUpLearners, policy: policy, options: options,
    observed: ClusterObservations())
}

extension ReplicationMaintainer {
  /// The same without observations.
  @discardableResult
  public func maintain(
    _ database: DatabaseID, caughtUpLearners: Set<ReplicaCatchupKey>
  ) async throws(ClusterError) -> ReplicationMaintenanceOutcome {
    try await maintain(database, caughtUpLearners: caughtUpLearners, observed: [:])
  }
}

extension LivenessTable {
  /// The same without the catalog.
  public mutating func heard(
    _ heartbeat: Heartbeat, as registration: NodeRegistration, received: Instant
  ) -> Bool {
    heard(heartbeat, as: registration, received: received, in: nil)
  }
}
