import AionModel

/// One maintenance pass over a database, as a value: it names its steps, and plans each for the
/// state that it is given. Its caller reads the state and carries out the plans.
package struct MaintenancePass: Sendable {
  /// The steps, in their order.
  package enum Step: String, CaseIterable, Sendable { case promote, repair, remove, move, lead }

  /// The learners that may be promoted.
  package var caughtUp: Set<ReplicaCatchupKey> = []
  /// Whether the pass also removes unneeded learners that this leader has not staged.
  package var dropsLearners = false
  /// The steps that are left.
  package var steps = Step.allCases

  let database: DatabaseID
  let observed: ClusterObservations
  /// The catalog to which the observations belong; nil if that is not known.
  var observedIn: (epoch: PlacementEpoch, nodes: [NodeDescriptor])?
  /// The shards of other databases that have learners.
  var othersWithLearners: [ShardDescriptor] = []
  private let policy: ReplicaPlacementPolicy
  private let options: ReplicationMaintenanceOptions
  private var changed: Set<ShardKey> = []
  private var hasRepairs = false

  init(
    over database: DatabaseID, policy: ReplicaPlacementPolicy,
    options: ReplicationMaintenanceOptions, observed: ClusterObservations
  ) {
    self.database = database
    self.policy = policy
    self.options = options
    self.observed = observed
  }

  /// The next step that may have something to do; nil at the end of the pass.
  package mutating func nextStep() -> Step? {
    while !steps.isEmpty {
      let step = steps.removeFirst()
      let mayHaveWork =
        switch step {
        case .promote: !caughtUp.isEmpty
        case .remove: dropsLearners || !observed.learners.staged.isEmpty
        case .move: options.replicaBalance != nil || options.mends(policy)
        case .repair, .lead: true
        }
      if mayHaveWork { return step }
    }
    return nil
  }

  /// Notes plans that were carried out. Later steps leave their shards alone, because the nodes
  /// have not heard of the change yet, and their reports do not show it.
  package mutating func note(_ applied: [ShardChange]) {
    changed.formUnion(applied.lazy.map(\.shard))
  }

  package mutating func plans(for step: Step, in topology: Topology) -> StepPlans {
    let shards =
      changed.isEmpty ? topology.shards : topology.shards.filter { !changed.contains($0.key) }
    let load = topology.load ?? replicaCounts(of: topology.shards)
    var observed = observations(for: topology.nodes)
    func pass(over shards: [ShardDescriptor]) -> ReplicaPass {
      var pass = ReplicaPass(
        shards, on: topology.nodes, policy: policy, load: load, options: options.repair,
        observed: observed)
      pass.goals = options.goals
      return pass
    }
    if step == .repair || step == .move {
      var learners = pass(over: othersWithLearners + topology.shards.filter(\.hasLearners))
      observed.learners.idle = learners.idleLearners()
    }
    switch step {
    case .promote:
      var planner = PromotionPlanner(
        pass(over: shards.filter(\.hasLearners)), caughtUp: stillCaughtUp(in: shards))
      return repairs(planner.plans())
    case .repair:
      var planner = RepairPlanner(pass(over: shards))
      return repairs(planner.plans())
    case .remove:
      var learners = pass(over: shards.filter(\.hasLearners))
      return StepPlans(.removals(learners.removals(all: dropsLearners)))
    case .move:
      // Repairs change the load, which would have to be evened again.
      let goals = options.goals.subtracting(hasRepairs ? .load : [])
      let limits = options.replicaBalance ?? ReplicaBalanceOptions(maxMoves: options.maxSpreadMoves)
      return StepPlans(
        .repairs(
          pass(over: shards).moves(for: goals, caughtUp: stillCaughtUp(in: shards), within: limits))
      )
    case .lead:
      let transfers = planLeadershipBalance(
        of: shards, on: topology.nodes, load: load, policy: policy, options: options.leadership,
        observed: observed)
      return StepPlans(.transfers(transfers))
    }
  }

  private mutating func repairs(_ plans: [ReplicaRepairPlan]) -> StepPlans {
    if !plans.isEmpty { hasRepairs = true }
    return StepPlans(.repairs(plans))
  }

  /// The observations, corrected for the nodes that have come or gone since they were made.
  private func observations(for nodes: [NodeDescriptor]) -> ClusterObservations {
    guard let before = observedIn?.nodes, before != nodes else { return observed }
    let known = Dictionary(uniqueKeysWithValues: before.map { ($0.id, $0) })
    var observed = observed
    for node in nodes
    where known[node.id]?.isLive != node.isLive || known[node.id]?.registration != node.registration
    {
      observed.nodes[node.id, default: NodeObservation(age: .zero)].age = .zero
      if node.isLive { observed.nodes[node.id]?.expectReportAgain() }
    }
    return observed
  }

  /// The caught-up learners without those that were placed again since they were observed.
  private func stillCaughtUp(in shards: [ShardDescriptor]) -> Set<ReplicaCatchupKey> {
    guard let epoch = observedIn?.epoch, !caughtUp.isEmpty else { return caughtUp }
    var keys = caughtUp
    for shard in shards {
      for placement in shard.placements where placement.leaseEpoch > epoch {
        keys.remove(ReplicaCatchupKey(shard: shard.key, node: placement.node))
      }
    }
    return keys
  }
}

extension ShardDescriptor {
  var hasLearners: Bool { placements.contains { $0.role == .learner } }
}
