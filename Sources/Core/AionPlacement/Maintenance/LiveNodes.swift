import AionModel

/// The nodes that are live, and those that may receive a replica.
struct LiveNodes {
  /// Registered nodes that are down. An unregistered node is assumed to be live.
  private let down: Set<NodeID>
  /// Registered, live and not being drained.
  private let fit: Set<NodeID>

  init(_ nodes: [NodeDescriptor]) {
    down = Set(nodes.filter { !$0.isLive }.map(\.id))
    fit = Set(nodes.filter { $0.isLive && !$0.isDraining }.map(\.id))
  }

  func isLive(_ node: NodeID) -> Bool { !down.contains(node) }

  /// Whether the shard has a live quorum before and after the plan, and its new leader is live.
  func keepsQuorum(_ plan: some PlacementPlan) -> Bool {
    hasLiveQuorum(plan.expected) && hasLiveQuorum(plan.placements) && hasFitLeader(plan)
  }

  /// Whether all nodes that get a new replica can still take it.
  func canReceive(_ plan: some PlacementPlan) -> Bool {
    plan.placements.allSatisfy { placement in
      fit.contains(placement.node) || plan.expected.contains { $0.node == placement.node }
    }
  }

  /// The number of voters that the shard can lose and keep its quorum.
  func margin(of shard: ShardDescriptor) -> Int {
    shard.placements.count { $0.role.isVoting && isLive($0.node) }
      - quorum(of: shard.placements.count(where: \.role.isVoting))
  }

  private func hasLiveQuorum(_ placements: [ShardPlacement]) -> Bool {
    let voters = placements.filter { $0.role.isVoting }
    return voters.count { isLive($0.node) } >= quorum(of: voters.count)
  }

  /// A new leader must be live. An old leader may be down, and stay until the failover.
  private func hasFitLeader(_ plan: some PlacementPlan) -> Bool {
    guard let leader = plan.placements.first(where: { $0.role == .leader }) else { return false }
    let isNew = plan.expected.first { $0.role == .leader }?.node != leader.node
    return !isNew || isLive(leader.node)
  }
}
