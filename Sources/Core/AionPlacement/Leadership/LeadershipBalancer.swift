import AionModel

/// Transfers leadership in three steps: from leaders that are down or suspect, to preferred nodes,
/// and from nodes with many leaders to nodes with few.
struct LeadershipBalancer {
  let table: ReplicaTable
  let options: LeadershipBalanceOptions
  var leaders: [Int]
  /// By node: its fitness to lead; lower is better, and `.max` is a node that is down.
  let ranks: [Int]
  /// By shard: the node of its leader after the plans so far; -1 if the shard must not change any
  /// more.
  private(set) var leaderOf: [Int32] = []
  private(set) var plans: [LeadershipTransferPlan] = []
  private(set) var balancing = 0
  private var tableLeaders = TableLeaders()

  init(_ table: ReplicaTable, options: LeadershipBalanceOptions) {
    self.table = table
    self.options = options
    leaders = table.load.leaders
    let nodes = table.nodes
    ranks = nodes.ids.indices.map { nodes.isLive[$0] ? nodes.leaderRank(of: $0) : .max }
    leaderOf = Array(repeating: -1, count: table.shards.count)
  }

  mutating func balance() -> [LeadershipTransferPlan] {
    failOver()
    if options.maxTransfers > 0, !table.nodes.awaitsReports {
      moveToPreferred()
      moveToCold()
    }
    return plans
  }

  var isFull: Bool { balancing >= options.maxTransfers }

  mutating func transfer(
    _ shard: Int, to node: Int, _ reason: LeadershipTransferReason, isBalancing: Bool
  ) {
    let from = Int(leaderOf[shard])
    leaders[from] -= 1
    leaders[node] += 1
    leaderOf[shard] = -1
    tableLeaders.countTransfer(in: table.shards[shard].key.table, from: from, to: node)
    if isBalancing { balancing += 1 }
    var plan = LeadershipTransferPlan(
      shard: table.shards[shard].key, from: table.nodes.ids[from], to: table.nodes.ids[node],
      expected: table.shards[shard].placements, reason: reason)
    if table.nodes.isObserved { plan.evidence = table.positions(of: shard).evidence(for: node) }
    plans.append(plan)
  }

  /// Whether this pass may hand the shard to the follower on this node.
  mutating func mayMove(_ shard: Int, to node: Int) -> Bool {
    guard leaderOf[shard] >= 0, !table.nodes.isUnstable(node) else { return false }
    if table.nodes.observed.spreadsTables,
      tableLeaders.crowds(shard, from: Int(leaderOf[shard]), to: node, in: table)
    {
      return false
    }
    if !table.nodes.isObserved, table.nodes.isRegistered(node) { return true }
    return table.positions(of: shard).volunteers.contains { $0.node == node }
  }

  /// Replaces leaders that are down or suspect, in all shards with a live quorum. There is no
  /// limit.
  private mutating func failOver() {
    for shard in table.shards.indices {
      let tally = table.tally(shard)
      guard tally.isWellFormed, tally.hasLiveQuorum else { continue }
      leaderOf[shard] = Int32(tally.leader)
      guard !tally.isLeaderLive || table.nodes.mayBeSuspect(tally.leader) else { continue }
      let positions = table.positions(of: shard)
      guard !tally.isLeaderLive || positions.isLeaderSuspect else { continue }
      guard let successor = table.nodes.bestLeader(among: positions.successors, leaders: leaders)
      else {
        leaderOf[shard] = -1
        continue
      }
      let choice = table.nodes.leaderChoice(of: successor, leaders: leaders[successor])
      transfer(shard, to: successor, .leaderDown(choice), isBalancing: false)
    }
  }

  private mutating func moveToPreferred() {
    guard !table.nodes.policy.leasePreferences.isEmpty || table.nodes.isDraining.contains(true)
    else { return }
    for shard in table.shards.indices where leaderOf[shard] >= 0 {
      if isFull { return }
      let leader = Int(leaderOf[shard])
      guard table[shard].contains(where: { $0.isVoting && ranks[$0.node] < ranks[leader] }),
        let better = table.nodes.bestLeader(
          among: table.positions(of: shard).volunteers, leaders: leaders),
        let reason = preference(for: better, over: leader)
      else { continue }
      transfer(shard, to: better, reason, isBalancing: true)
    }
  }

  private func preference(for node: Int, over leader: Int) -> LeadershipTransferReason? {
    let nodes = table.nodes
    guard nodes.leaderRank(of: node) < nodes.leaderRank(of: leader) else { return nil }
    if nodes.isDraining[leader], !nodes.isDraining[node] {
      return .leaderDraining(nodes.leaderChoice(of: node, leaders: leaders[node]))
    }
    let preferences = nodes.policy.leasePreferences
    guard nodes.leaseRank[node] < min(nodes.leaseRank[leader], preferences.count) else {
      return nil
    }
    return .leasePreference(preferences[nodes.leaseRank[node]])
  }
}
