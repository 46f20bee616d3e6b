import AionModel

/// Plans one change for each shard that needs a repair. The shards closest to losing their quorum
/// come first.
struct RepairPlanner {
  private(set) var pass: ReplicaPass
  /// Whether all replicas must leave some node.
  private let isAnyNodeVacating: Bool
  /// The shards that need another replica, for which no node has room.
  private(set) var withoutRoom: [ShardKey] = []

  init(_ pass: ReplicaPass) {
    self.pass = pass
    isAnyNodeVacating = pass.nodes.isVacating.contains(true)
  }

  mutating func plans() -> [ReplicaRepairPlan] {
    for shard in urgentFirst() {
      if pass.isFull { break }
      mend(shard)
    }
    return pass.plans
  }

  private func urgentFirst() -> [Int] {
    var byMargin: [[Int]] = Array(repeating: [], count: PlacementLimits.placementsPerShard)
    for shard in pass.table.shards.indices {
      let tally = pass.table.tally(shard)
      guard tally.isWellFormed, tally.hasLiveQuorum, needsRepair(shard, tally) else { continue }
      byMargin[tally.liveVoters - quorum(of: tally.voters)].append(shard)
    }
    return byMargin.flatMap { $0 }
  }

  private func needsRepair(_ shard: Int, _ tally: ShardTally) -> Bool {
    tally.voters < pass.factor || (tally.downVoters > 0 && pass.options.replaceDownVoters)
      || pass.table[shard].contains(where: \.isSick)
      || (isAnyNodeVacating && pass.table[shard].contains { pass.nodes.isVacating[$0.node] })
  }

  private mutating func mend(_ shard: Int) {
    let tally = pass.table.tally(shard)
    if tally.voters > pass.factor {
      // One voter may have to stay until another, which is suspect, has gone.
      for cause in pass.leaving(shard) where drop(shard, tally, because: cause) { return }
    }
    let causes = pass.causes(of: shard, tally).filter { cause in
      pass.node(of: cause).map { !pass.nodes.isWithheld[$0] } ?? true
    }
    switch pass.options.repairMode {
    case .directVoter: if let cause = causes.first, addVoter(shard, because: cause) { return }
    case .learnerFirst: if stageLearner(shard, tally, causes) { return }
    }
    moveLeavingLearner(shard)
  }

  private mutating func drop(_ shard: Int, _ tally: ShardTally, because cause: RepairCause) -> Bool
  {
    guard let node = pass.node(of: cause) else { return false }
    var edit = ShardEdit(pass.table[shard])
    edit.remove(node)
    return pass.emit(
      shard, edit,
      .dropVoter(pass.nodes.ids[node], because: cause, voters: tally.voters, asked: pass.factor))
  }

  private mutating func addVoter(_ shard: Int, because cause: RepairCause) -> Bool {
    var edit = ShardEdit(pass.table[shard])
    let replaced = pass.node(of: cause).flatMap { pass.canReplace($0, in: shard) ? $0 : nil }
    guard replaced != nil || edit.replicas.count < PlacementLimits.placementsPerShard,
      let choice = choose(for: shard, isUrgent: cause.isUrgent)
    else { return false }
    if let replaced { edit.remove(replaced) }
    edit.add(choice.node, as: .follower)
    let node = pass.describe(choice)
    return pass.emit(
      shard, edit,
      replaced == nil
        ? .addVoter(node, because: cause) : .replaceVoter(by: node, because: cause))
  }

  private mutating func stageLearner(
    _ shard: Int, _ tally: ShardTally, _ causes: [RepairCause]
  ) -> Bool {
    let staged = pass.table[shard].count { pass.isPending($0, in: shard) }
    guard staged < causes.count, pass.options.maxLearnersPerShard > 0 else { return false }
    var edit = ShardEdit(pass.table[shard])
    var dropped = pass.table[shard].first { !$0.isVoting && pass.isOverdue($0.node, in: shard) }?
      .node
    if dropped == nil, tally.learners >= pass.options.maxLearnersPerShard {
      dropped = uselessLearner(of: shard)
      guard dropped != nil else { return false }
    }
    if let dropped { edit.remove(dropped) }
    guard edit.replicas.count < PlacementLimits.placementsPerShard,
      let choice = choose(for: shard, isUrgent: causes[staged].isUrgent)
    else { return false }
    edit.add(choice.node, as: .learner)
    return pass.emit(
      shard, edit,
      .stageLearner(
        pass.describe(choice), because: causes[staged], dropping: dropped.map { pass.nodes.ids[$0] }
      ))
  }

  /// A learner that can never be promoted. Its node is lost, else draining, else unregistered or
  /// without a required attribute.
  private func uselessLearner(of shard: Int) -> Int? {
    let useless = pass.table[shard].filter { !$0.isVoting && !pass.isPending($0, in: shard) }
    return
      (useless.first { !pass.nodes.isLive[$0.node] }
      ?? useless.first { pass.nodes.isDraining[$0.node] } ?? useless.first)?.node
  }

  private mutating func moveLeavingLearner(_ shard: Int) {
    // A learner that maintenance has staged is removed instead.
    let learners = pass.table[shard].filter {
      !$0.isVoting && pass.nodes.isVacating[$0.node] && !pass.isStaged($0.node, in: shard)
    }
    guard isAnyNodeVacating, let learner = learners.first?.node,
      let choice = choose(for: shard, isUrgent: false)
    else { return }
    var edit = ShardEdit(pass.table[shard])
    edit.remove(learner)
    edit.add(choice.node, as: .learner)
    let node = pass.nodes.ids[learner]
    pass.emit(
      shard, edit,
      .stageLearner(pass.describe(choice), because: .drainingLearner(node), dropping: node))
  }

  private mutating func choose(for shard: Int, isUrgent: Bool) -> NodeChooser.Choice? {
    let choice = pass.choose(
      for: shard,
      apartFrom: pass.options.repairMode == .learnerFirst
        ? .stayingVotersAndLearnersToBePromoted : .stayingVoters, isUrgent: isUrgent)
    if choice == nil, pass.lacksRoom(for: shard, isUrgent: isUrgent) {
      withoutRoom.append(pass.table.shards[shard].key)
    }
    return choice
  }
}
