import AionModel

/// The state that the planners of replica changes share: the shards, the load after the plans so
/// far, and the nodes that can take another replica.
struct ReplicaPass {
  let table: ReplicaTable
  var options: ReplicaRepairOptions
  var goals: BalanceGoals = []
  let factor: Int
  private(set) var load: NodeLoad
  var space: SpaceTable
  var chooser: NodeChooser
  var copies: CopyBudget
  private(set) var plans: [ReplicaRepairPlan] = []
  /// By node: the learners that do not count against its limit.
  private let idle: [Int]

  init(
    _ shards: [ShardDescriptor], on nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy,
    load totals: [NodeID: ReplicaCounts]?, options: ReplicaRepairOptions,
    observed: ClusterObservations
  ) {
    table = ReplicaTable(shards, on: nodes, policy: policy, load: totals, observed: observed)
    idle = table.nodes.ids.map { observed.learners.idle[$0] ?? 0 }
    self.options = options
    copies = observed.learners.copies
    factor = options.factor(under: policy)
    load = table.load
    let nodes = table.nodes
    space = SpaceTable(observed.space, on: nodes)
    let candidates = (0..<nodes.registeredCount).filter { nodes.isCandidate($0) }
    chooser = NodeChooser(candidates, of: nodes.count, spread: nodes.spread)
    for node in candidates { offer(node) }
  }

  var nodes: NodeTable { table.nodes }

  var isFull: Bool { plans.count >= options.maxRepairs }

  /// The node's load after the plans so far: its replicas, or their weight for its capacity.
  func burden(of node: Int) -> Int { space.burden(of: node, with: load.replicas[node]) }

  func size(of shard: Int) -> ByteCount? { space.size(of: table.shards[shard].key) }

  /// The replicas of a shard from which a new one should be apart.
  enum Neighbours {
    case voters
    case stayingVoters
    case stayingVotersAndLearnersToBePromoted
  }

  // Out of line, each call copies the whole pass.
  @inline(__always)
  private func counts(_ replica: Replica, of shard: Int, as neighbours: Neighbours) -> Bool {
    switch neighbours {
    case .voters: replica.isVoting
    case .stayingVoters: replica.isVoting && stays(replica)
    case .stayingVotersAndLearnersToBePromoted:
      replica.isVoting ? stays(replica) : isPending(replica, in: shard)
    }
  }

  /// Whether the voter is to stay on its node.
  func stays(_ replica: Replica) -> Bool {
    !(options.replaceDownVoters && (nodes.isLost[replica.node] || replica.isSick))
      && !nodes.isVacating[replica.node]
  }

  /// The best node that has room, and no replica of the shard; nil also if the move must wait,
  /// because that node or the leader has too many copies under way. Nodes on which a learner of the
  /// shard has failed come last.
  ///
  /// - Parameters:
  ///   - moving: A node whose replica is to go and so does not count.
  ///   - bound: Only a node with fewer conflicts is chosen.
  ///   - isUrgent: Whether the shard lacks voters, and so may use the last room.
  mutating func choose(
    for shard: Int, apartFrom neighbours: Neighbours, moving: Int? = nil,
    conflictsBelow bound: NodeChooser.Conflicts = .max, isUrgent: Bool = false
  ) -> NodeChooser.Choice? {
    let isEndangered = isUrgent && hasNoMargin(shard)
    if let source = source(of: shard), !copies.maySend(source, isEndangered: isEndangered) {
      return nil
    }
    for replica in table[shard] {
      chooser.withdraw(replica.node)
      if replica.node != moving, counts(replica, of: shard, as: neighbours) {
        chooser.occupy(replica.node)
      }
    }
    var choice = chooseWithRoom(for: size(of: shard), isUrgent: isUrgent)
    // An untried node that the move cannot use must not displace one that it can.
    if choice != nil, let untried = chooseUntried(for: shard, isUrgent), untried.conflicts < bound,
      moving == nil || !nodes.isUnstable(untried.node)
    {
      choice = untried
    }
    for replica in table[shard] {
      offer(replica.node)
      if replica.node != moving, counts(replica, of: shard, as: neighbours) {
        chooser.vacate(replica.node)
      }
    }
    // A move that is no repair can wait until the node is stable.
    if moving != nil, let choice, nodes.isUnstable(choice.node) { return nil }
    guard let choice, choice.conflicts < bound else { return nil }
    return isFullOfLearners(choice.node, isEndangered: isEndangered) ? nil : choice
  }

  /// The node that fills new copies.
  func source(of shard: Int) -> NodeID? {
    table[shard].first(where: \.isLeader).map { table.nodes.ids[$0.node] }
  }

  private func hasNoMargin(_ shard: Int) -> Bool {
    table[shard].count { $0.isVoting && !$0.isSick && table.nodes.isLive[$0.node] }
      <= quorum(of: table[shard].count(where: \.isVoting))
  }

  /// nil if no learner of the shard has failed, or no other node is left.
  private mutating func chooseUntried(for shard: Int, _ isUrgent: Bool) -> NodeChooser.Choice? {
    let failures = table.nodes.observed.learners.failed
    guard !failures.isEmpty, let failed = failures[table.shards[shard].key] else { return nil }
    let tried = failed.compactMap { nodes.number(of: $0) }
    for node in tried { chooser.withdraw(node) }
    defer { for node in tried { offer(node) } }
    return chooseWithRoom(for: size(of: shard), isUrgent: isUrgent)
  }

  func describe(_ choice: NodeChooser.Choice) -> NodeChoice {
    NodeChoice(
      node: nodes.ids[choice.node], replicas: load.replicas[choice.node],
      spread: nodes.spread.reach(choice.conflicts))
  }

  /// The spread values that the node shares with other replicas of the shard.
  ///
  /// - Parameter moving: A node whose replica is to go and so does not count.
  mutating func conflicts(
    of node: Int, in shard: Int, apartFrom neighbours: Neighbours, moving: Int? = nil
  ) -> NodeChooser.Conflicts {
    func isCounted(_ replica: Replica) -> Bool {
      replica.node != node && replica.node != moving && counts(replica, of: shard, as: neighbours)
    }
    for replica in table[shard] where isCounted(replica) { chooser.occupy(replica.node) }
    let conflicts = chooser.conflicts(of: node)
    for replica in table[shard] where isCounted(replica) { chooser.vacate(replica.node) }
    return conflicts
  }

  /// Adds a plan. If the leader is down, is suspect or leaves, the plan includes a new one.
  ///
  /// - Returns: false if the shard would have no live quorum, no voter that can lead, or lose a
  ///   replica that it cannot do without. There is no plan then.
  @discardableResult
  mutating func emit(_ shard: Int, _ edit: ShardEdit, _ reason: ReplicaRepairReason) -> Bool {
    var edit = edit
    let before = table.tally(shard)
    var isFailover = !before.isLeaderLive
    if table.nodes.isObserved {
      let positions = table.positions(of: shard)
      guard positions.allows(edit) else { return false }
      isFailover = isFailover || positions.isLeaderSuspect
    }
    var handover: LeaderHandover?
    if edit.leader != before.leader || isFailover {
      handover = handOver(&edit, from: before.leader, of: shard, isFailover: isFailover)
      guard handover != nil else { return false }
    }
    guard edit.hasLiveQuorum(in: nodes) else { return false }
    let spaceCause = spaceCause(of: reason.cause)
    settle(shard, as: edit.replicas)
    let descriptor = table.shards[shard]
    var plan = ReplicaRepairPlan(
      shard: descriptor.key, expected: descriptor.placements,
      placements: edit.placements(of: descriptor.key, in: nodes), reason: reason,
      handover: handover, missingAttribute: missingAttribute(reason.cause))
    plan.spaceCause = spaceCause
    if case .stageLearner(_, _, let dropped?) = reason, let node = nodes.number(of: dropped) {
      plan.givesUpLearner = isOverdue(node, in: shard)
    }
    plans.append(plan)
    return true
  }

  /// Counts a follower that will leave the node later as gone, so that no other replica moves for
  /// the same load.
  mutating func anticipateLeave(of shard: Int, from node: Int) {
    load.count(.follower, on: node, by: -1)
    space.lose(size(of: shard), on: node)
    offer(node)
  }

  private func handOver(
    _ edit: inout ShardEdit, from leader: Int, of shard: Int, isFailover: Bool
  ) -> LeaderHandover? {
    // Only voters of before can lead: a new one may lack committed data of the shard.
    let positions = table.positions(of: shard)
    let successors = (isFailover ? positions.successors : positions.volunteers)
      .filter { edit.role(of: $0.node) == .follower }
    guard let successor = nodes.bestLeader(among: successors, leaders: load.leaders) else {
      return nil
    }
    edit.makeLeader(successor)
    return LeaderHandover(
      from: nodes.ids[leader], to: nodes.ids[successor],
      cause: isFailover ? .leaderDown : .leaderLeaves,
      choice: nodes.leaderChoice(of: successor, leaders: load.leaders[successor]),
      evidence: positions.evidence(for: successor))
  }

  private mutating func settle(_ shard: Int, as new: [Replica]) {
    let old = table[shard]
    for replica in old where !space.isEmpty && !new.contains(where: { $0.node == replica.node }) {
      space.lose(size(of: shard), on: replica.node)
    }
    for replica in new where !space.isEmpty && !old.contains(where: { $0.node == replica.node }) {
      space.gain(size(of: shard), on: replica.node)
      guard let source = new.first(where: \.isLeader), !replica.isVoting else { continue }
      copies.count(size(of: shard), from: nodes.ids[source.node], to: nodes.ids[replica.node])
    }
    for replica in old { load.count(replica.role, on: replica.node, by: -1) }
    for replica in new { load.count(replica.role, on: replica.node, by: 1) }
    for replica in old { offer(replica.node) }
    for replica in new { offer(replica.node) }
  }

  private func isFullOfLearners(_ node: Int, isEndangered: Bool = false) -> Bool {
    guard options.repairMode == .learnerFirst else { return false }
    return load.learners[node] - idle[node] >= options.maxLearnersPerNode
      || !copies.mayReceive(table.nodes.ids[node], isEndangered: isEndangered)
  }

  /// A node that is full of learners stays a candidate, behind all others of the same spread. So
  /// the limit never sends a replica to a node that is closer to the other voters.
  mutating func offer(_ node: Int) {
    var handicap = table.nodes.isUnstable(node) ? 1 << 30 : 0
    if isFullOfLearners(node) {
      handicap += isFullOfLearners(node, isEndangered: true) ? 3 << 28 : 2 << 28
    }
    chooser.offer(node, load: burden(of: node) + handicap)
  }
}
