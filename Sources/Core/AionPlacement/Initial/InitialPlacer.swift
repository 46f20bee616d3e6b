import AionModel

/// Places new shards one by one. The load of each placement counts for the next.
struct InitialPlacer {
  private let nodes: NodeTable
  private var load: NodeLoad
  private var leaders: NodeChooser
  private var replicas: NodeChooser
  private let asked: Int
  private let voters: Int
  private var chosen: [Int] = []
  private let space: SpaceTable
  private let candidates: (leaders: [Int], replicas: [Int])
  /// Nil if only the load decides, as in the released planner.
  private var shares: (leaders: TableShares, replicas: TableShares)?

  init(
    _ descriptors: [NodeDescriptor], policy: ReplicaPlacementPolicy,
    beside existing: [NodeID: ReplicaCounts], observed: ClusterObservations = ClusterObservations()
  ) throws(PlacementRefusal) {
    nodes = NodeTable(descriptors, policy: policy, observed: observed)
    load = NodeLoad(existing, on: nodes)
    let table = nodes
    let space = SpaceTable(observed.space, on: table)
    self.space = space
    // A new shard lacks all its voters, and is empty.
    let candidates = (0..<nodes.registeredCount).filter {
      table.isCandidate($0) && space.room(for: .zero, on: $0, isUrgent: true) != .lacking
    }
    guard !candidates.isEmpty else { throw table.noCandidates() }
    asked = min(max(policy.replicationFactor, 1), PlacementLimits.placementsPerShard)
    voters = min(asked, candidates.count)

    let bestRank = candidates.map { table.leaseRank[$0] }.min()
    self.candidates = (candidates.filter { table.leaseRank[$0] == bestRank }, candidates)
    leaders = NodeChooser(
      self.candidates.leaders, of: nodes.count, spread: SpreadTable(attributes: []))
    replicas = NodeChooser(candidates, of: nodes.count, spread: nodes.spread)
    for node in candidates { offer(node) }
  }

  /// Spreads the next shards over all nodes.
  mutating func beginTable(_ table: TableKey, shards: Int) {
    shares = (
      TableShares(of: shards, in: table, among: candidates.leaders, of: nodes.count, space) {
        load.leaders[$0]
      },
      TableShares(
        of: shards * voters, in: table, among: candidates.replicas, of: nodes.count, space
      ) { space.burden(of: $0, with: load.replicas[$0]) }
    )
    for node in candidates.replicas { offer(node) }
  }

  /// Unstable and nearly full nodes come last, but the spread counts for more.
  private mutating func offer(_ node: Int) {
    let handicap =
      (nodes.isUnstable(node) ? 1 << 30 : 0)
      + (space.room(for: .zero, on: node, isUrgent: false) == .lacking ? 1 << 29 : 0)
    leaders.offer(node, load: (shares?.leaders.burden(of: node) ?? load.leaders[node]) + handicap)
    replicas.offer(
      node, load: (shares?.replicas.burden(of: node) ?? load.replicas[node]) + handicap)
  }

  mutating func place(_ key: ShardKey) -> InitialPlacementPlan {
    chosen.removeAll(keepingCapacity: true)
    var closest: NodeChooser.Conflicts = 0
    guard let leader = leaders.choose()?.node else {
      preconditionFailure("no candidate, although \(voters) voters are to be placed")
    }
    let choice = nodes.leaderChoice(of: leader, leaders: load.leaders[leader])
    take(leader)
    while chosen.count < voters, let choice = replicas.choose() {
      closest = max(closest, choice.conflicts)
      take(choice.node)
    }
    settle(leader: leader)
    let shard = ShardDescriptor(key: key, placements: placements(of: key.shard, leader: leader))
    return InitialPlacementPlan(shard: shard, reason: reason(leader: choice, closest: closest))
  }

  private mutating func take(_ node: Int) {
    chosen.append(node)
    replicas.withdraw(node)
    replicas.occupy(node)
  }

  private mutating func settle(leader: Int) {
    load.leaders[leader] += 1
    shares?.leaders.count(leader)
    for node in chosen {
      load.replicas[node] += 1
      shares?.replicas.count(node)
      replicas.vacate(node)
      offer(node)
    }
  }

  /// The placements of the chosen nodes, sorted by node as in a descriptor.
  private mutating func placements(of shard: ShardID, leader: Int) -> [ShardPlacement] {
    chosen.sort()
    return chosen.map { node in
      ShardPlacement(
        shard: shard, node: nodes.ids[node], role: node == leader ? .leader : .follower)
    }
  }

  private func reason(
    leader: LeaderChoice, closest: NodeChooser.Conflicts
  ) -> InitialPlacementReason {
    let spread = nodes.spread.reach(closest)
    return voters == asked
      ? .full(voters: voters, leader: leader, spread: spread)
      : .capped(voters: voters, asked: asked, leader: leader, spread: spread)
  }
}

extension NodeTable {
  func noCandidates() -> PlacementRefusal {
    let registered = 0..<registeredCount
    return .noCandidates(
      registered: registeredCount, live: registered.count { isLive[$0] },
      satisfyingRequired: registered.count { isLive[$0] && satisfiesRequired[$0] })
  }
}
