import AionModel

/// Plans one step of a pass for shards under several policies, one policy after another. Each finds
/// the load, and the part of the step's limit, that the others have left.
struct PolicyTurns {
  let topology: Topology
  let settings: ReplicaPlacementPolicy
  let options: ReplicationMaintenanceOptions
  var observed: ClusterObservations
  let load: [NodeID: ReplicaCounts]
  /// Whether ranks also order the shards of a single policy, which its planner does otherwise.
  var alwaysRanks = false

  /// - Parameter rank: Shards of a lower rank are planned first, whatever their policy.
  func plans<Plan>(
    for shards: [ShardDescriptor], atMost limit: Int,
    rank: (ShardDescriptor) -> Int = { _ in 0 }, _ plan: (inout ReplicaPass) -> [Plan]
  ) -> [Plan] {
    var groups = groups(of: shards)
    if groups.count > 1 || alwaysRanks {
      let ranked = groups.map { Dictionary(grouping: $0.shards, by: rank) }
      groups = Set(ranked.flatMap(\.keys)).sorted().flatMap { level in
        zip(groups, ranked).compactMap { group, own in
          own[level].map(group.limited)
        }
      }
    }
    var (load, plans) = (load, [Plan]())
    var observed = observed
    for (turn, group) in groups.enumerated() where plans.count < limit {
      var pass = ReplicaPass(
        group, on: topology.nodes, load: load, options: options, observed: observed)
      pass.options.maxRepairs = limit - plans.count
      plans += plan(&pass)
      guard turn + 1 < groups.count else { break }
      pass.load.write(to: &load, on: pass.nodes)
      pass.space.write(to: &observed.space, on: pass.nodes)
      observed.learners.copies = pass.copies
    }
    return plans
  }

  /// All failovers, then the other transfers. A pause allows none of those.
  ///
  /// - Parameter handOvers: A higher limit for granted shards.
  func transfers(
    for shards: [ShardDescriptor], evensLoad: Bool, handOvers: Int
  ) -> [LeadershipTransferPlan] {
    var (load, limits) = (load, options.leadership)
    let limit = topology.rules.isPaused ? 0 : limits.maxTransfers
    if !evensLoad { limits.minLoadDelta = .max }
    var plans: [LeadershipTransferPlan] = []
    for group in groups(of: shards) {
      limits.maxTransfers =
        limit > 0 && group.kind == .granted ? max(limit, handOvers) : max(limit, 0)
      limits.maxTransfers -= plans.count { !$0.isFailover }
      let own = planLeadershipBalance(
        of: group.shards, on: topology.nodes, load: load, policy: group.rules, options: limits,
        observed: observed)
      for plan in own {
        load[plan.from]?.count(.leader, by: -1)
        load[plan.to]?.count(.leader, by: 1)
      }
      plans += own
    }
    return plans.filter(\.isFailover) + plans.filter { !$0.isFailover }
  }

  /// As `ReplicaPass.countLearners`.
  mutating func countLearners(among shards: [ShardDescriptor], caughtUp: Set<ReplicaCatchupKey>) {
    for group in groups(of: shards) {
      var pass = ReplicaPass(
        group, on: topology.nodes, load: load, options: options, observed: observed)
      pass.countLearners(into: &observed.learners, caughtUp: caughtUp)
    }
  }

  /// The policy that begins depends on a hash of the epoch, so that none waits for all the work of
  /// another. The epoch itself might advance in step with their number.
  private func groups(of shards: [ShardDescriptor]) -> [PolicyGroup] {
    let groups = shards.isEmpty ? [] : topology.rules.groups(of: shards, settings)
    guard groups.count > 1 else { return groups }
    var hash = SplitMix64(seed: topology.epoch.rawValue)
    let first = Int(hash.next() % UInt64(groups.count))
    return Array(groups[first...] + groups[..<first])
  }
}
