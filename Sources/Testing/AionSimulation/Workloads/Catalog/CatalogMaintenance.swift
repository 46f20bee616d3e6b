import AionCatalog
import AionModel
import AionPlacement

/// A client that keeps the shards replicated like `maintainReplication`: it reads the state, makes
/// plans, and proposes them in one entry, which is refused if the state has changed meanwhile.
struct CatalogMaintenance {
  private var seen: ClusterSnapshot?
  private var plans = Plans()
  private var nodes: [NodeDescriptor] = []
  /// The difference between two plans for the same state.
  private(set) var disagreement: String?
  private let options: ReplicaRepairOptions
  private let policy = ReplicaPlacementPolicy(replicationFactor: 3)

  init(_ generator: inout SplitMix64) {
    options = ReplicaRepairOptions(
      maxRepairs: 8, repairMode: generator.below(2) == 0 ? .directVoter : .learnerFirst)
  }

  mutating func look(_ snapshot: ClusterSnapshot) { seen = snapshot }

  /// The commands to propose; nil if the client must first read the state, or if there is nothing
  /// to do.
  mutating func batch(_ generator: inout SplitMix64) -> CommandBatch? {
    guard let snapshot = seen else { return nil }
    seen = nil
    nodes = snapshot.nodes()
    // `updatePlacement` refuses a hosted shard, and with it the plans for all others.
    let shards = Array(snapshot.shards()).filter { snapshot.hostedShard($0.key) == nil }
    let promotes = generator.below(2) == 0
    plans = makePlans(of: shards, on: nodes, promotes: promotes)
    // The order of a planner's input must not matter.
    let others = makePlans(of: shards.reversed(), on: nodes.reversed(), promotes: promotes)
    if others != plans { disagreement = "the plans are \(plans), or else \(others)" }
    guard !plans.changes.isEmpty else { return nil }
    return CommandBatch(
      plans.changes.map { .updatePlacement($0.shard, to: $0.placements, expecting: $0.expected) },
      placementEpoch: snapshot.placementEpoch)
  }

  /// Repairs or, if there is nothing to repair, transfers of leaders.
  private struct Plans: Hashable {
    var repairs: [ReplicaRepairPlan] = []
    var changes: [Change] = []
  }

  private struct Change: Hashable {
    var shard: ShardKey
    var placements: [ShardPlacement]
    var expected: [ShardPlacement]
  }

  private func makePlans(
    of shards: [ShardDescriptor], on nodes: [NodeDescriptor], promotes: Bool
  ) -> Plans {
    let repairs = repairs(of: shards, on: nodes, promotes: promotes)
    var changes = repairs.map {
      Change(shard: $0.shard, placements: $0.placements, expected: $0.expected)
    }
    if changes.isEmpty {
      changes = planLeadershipBalance(of: shards, on: nodes, policy: policy).map {
        Change(shard: $0.shard, placements: $0.placements, expected: $0.expected)
      }
    }
    return Plans(repairs: repairs, changes: changes)
  }

  private func repairs(
    of shards: [ShardDescriptor], on nodes: [NodeDescriptor], promotes: Bool
  ) -> [ReplicaRepairPlan] {
    if promotes {
      // The simulation does not know which learners have caught up. All on live nodes count.
      let caughtUp = caughtUpLearnerKeys(
        of: shards, on: nodes, forLiveNodes: Set(nodes.filter(\.isLive).map(\.id)))
      let promotions = planLearnerPromotions(
        of: shards, on: nodes, caughtUp: caughtUp, policy: policy, options: options)
      if !promotions.isEmpty { return promotions }
    }
    return planReplicaRepairs(of: shards, on: nodes, policy: policy, options: options)
  }

  /// The error in plans that were applied to the state that they were made for; nil if there is
  /// none.
  mutating func complaint() -> String? {
    defer { plans = Plans() }
    for plan in plans.repairs {
      if plan.placements.count(where: { $0.role == .leader }) != 1 {
        return "the plan for \(plan.shard) has not one leader"
      }
      if hasLiveQuorum(plan.expected), !hasLiveQuorum(plan.placements) {
        return "the plan for \(plan.shard) takes its live quorum away"
      }
    }
    return nil
  }

  private func hasLiveQuorum(_ placements: [ShardPlacement]) -> Bool {
    let voters = placements.filter(\.role.isVoting)
    let live = voters.count { voter in
      nodes.first { $0.id == voter.node }?.isLive ?? true
    }
    return live * 2 > voters.count
  }
}
