import AionModel

/// Plans one step of a pass for shards under several policies, one policy after another. Each finds
/// the load, and the part of the step's limit, that the others have left.
struct PolicyTurns {
  let topology: Topology
  let settings: ReplicaPlacementPolicy
  let options: ReplicationMaintenanceOptions
  var observed: ClusterObservations
  let load: [NodeID: ReplicaCounts]

  /// - Parameter rank: Shards of a lower rank are planned first, whatever their policy.
  func plans<Plan>(
    for shards: [ShardDescriptor], atMost limit: Int,
    rank: (ShardDescriptor) -> Int = { _ in 0 }, _ plan: (inout ReplicaPass) -> [Plan]
  ) -> [Plan] {
    var groups = groups(of: shards)
    if groups.count > 1 {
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
    }
    return plans
  }

  /// All failovers, then the other transfers. A pause allows none of those.
  func transfers(for shards: [ShardDescriptor]) -> [LeadershipTransferPlan] {
    var (load, limits) = (load, options.leadership)
    if topology.rules.isPaused { limits.maxTransfers = 0 }
    var plans: [LeadershipTransferPlan] = []
    for group in groups(of: shards) {
      let own = planLeadershipBalance(
        of: group.shards, on: topology.nodes, load: load, policy: group.rules, options: limits,
        observed: observed)
      for plan in own {
        load[plan.from]?.count(.leader, by: -1)
        load[plan.to]?.count(.leader, by: 1)
        if !plan.isFailover { limits.maxTransfers -= 1 }
      }
      plans += own
    }
    return plans.filter(\.isFailover) + plans.filter { !$0.isFailover }
  }

  /// As `ReplicaPass.idleLearners`.
  func idleLearners(among shards: [ShardDescriptor]) -> [NodeID: Int] {
    groups(of: shards).reduce(into: [:]) { idle, group in
      var pass = ReplicaPass(
        group, on: topology.nodes, load: load, options: options, observed: observed)
      idle.merge(pass.idleLearners(), uniquingKeysWith: +)
    }
  }

  /// The policy that begins depends on a hash of the epoch, so that none waits for all the work of
  /// another. The epoch itself might advance in step with their number.
  private func groups(of shards: [ShardDescriptor]) -> [PolicyGroup] {
    let groups = topology.rules.groups(of: shards, settings)
    guard groups.count > 1 else { return groups }
    var hash = SplitMix64(seed: topology.epoch.rawValue)
    let first = Int(hash.next() % UInt64(groups.count))
    return Array(groups[first...] + groups[..<first])
  }
}
