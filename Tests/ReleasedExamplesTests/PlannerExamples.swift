import AionCluster

// The examples of Docs/Shards/Placement.md and of `ClusterSpace`, word for word.

func repairShards(on plane: DurableControlPlane) async throws -> [ReplicaRepairOutcome] {
  let state = plane.snapshot()
  let policy = ReplicaPlacementPolicy(replicationFactor: 3)
  let plans = planReplicaRepairs(of: Array(state.shards()), on: state.nodes(), policy: policy)
  let outcomes = try await apply(plans, on: plane)
  return outcomes
}

func planWithSpace(
  _ newShards: [ShardKey], in state: ClusterSnapshot, policy: ReplicaPlacementPolicy,
  sizes: [ShardKey: ByteCount]
) throws -> ([ReplicaRepairPlan], [InitialPlacementPlan]) {
  let shards = Array(state.shards())
  let disks: [NodeID: DiskSpace] = [
    "n1": DiskSpace(capacity: .gibibytes(1_000), free: .gibibytes(600)),
    "n2": DiskSpace(capacity: .gibibytes(1_000), free: .gibibytes(40)),
  ]
  var observed = ClusterObservations()
  observed.space = ClusterSpace(of: shards, disks: disks, sizes: sizes)

  let repairs = planReplicaRepairs(
    of: shards, on: state.nodes(), policy: policy, observed: observed)
  let placements = try planInitialPlacements(
    of: newShards, on: state.nodes(), policy: policy, beside: replicaCounts(of: shards),
    observed: observed)
  return (repairs, placements)
}
