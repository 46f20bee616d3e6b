import AionCatalog
import AionModel

/// Plays maintenance passes on a copy of the state, until no replica can leave a draining node.
///
/// A pass takes time for every shard that it sees, and its limits let it move only a few hundred.
/// So the shards are played in small groups, and a pass sees only those of one group that are still
/// on a draining node, with the load of all shards.
struct DrainRehearsal {
  private let original: ClusterSnapshot
  private var copy: ClusterState
  private let policy: ReplicaPlacementPolicy
  private let options: ReplicationMaintenanceOptions
  private var observed: ClusterObservations
  private let draining: Set<NodeID>

  /// A shard that has changed so often is left as it is. Each replica needs three changes at most.
  private static let changesPerShard = 4 * PlacementLimits.placementsPerShard

  var state: ClusterSnapshot { copy.snapshot }

  /// - Throws: `unknownNode`.
  init(
    draining nodes: [NodeID], in state: ClusterSnapshot, by watch: ClusterWatch
  )
    throws(ClusterError)
  {
    var copy = try state.withMaintenanceResumed()
    for node in nodes { try copy.play(.setNodeDraining(node, to: true)) }
    original = state
    self.copy = copy
    draining = Set(copy.snapshot.nodes().filter(\.isDraining).map(\.id))
    (policy, options) = (watch.rules.policy, watch.rules.options)
    observed = watch.observations(in: state).afterLongTime()
    observed.space = watch.space(in: state)
    observed.space.completeCopies()
  }

  /// The shards with a replica on a draining node, in the order of their keys. A group has shards
  /// of one database, and few enough that one node can take them all in some dozens of passes.
  func groups() -> [[ShardDescriptor]] {
    let size = 16 * min(max(options.repair.maxLearnersPerNode, 4), 64)
    var groups: [[ShardDescriptor]] = []
    for shard in state.shards() where isDraining(shard) {
      if groups.last?.count == size || groups.last?.first?.key.database != shard.key.database {
        groups.append([])
      }
      groups[groups.count - 1].append(shard)
    }
    return groups
  }

  /// Makes passes over a group until one changes nothing.
  mutating func play(
    _ group: [ShardDescriptor], _ checkCancellation: () throws(ClusterError) -> Void
  ) throws(ClusterError) {
    var open = group.filter { !original.hasUnknownPolicy($0.key.table) }
    var changeCounts: [ShardKey: Int] = [:]
    while !open.isEmpty {
      try checkCancellation()
      let changed = try pass(over: open)
      guard !changed.isEmpty else { return }
      for key in changed { changeCounts[key, default: 0] += 1 }
      open = open.compactMap { state.shard($0.key) }.filter {
        isDraining($0) && changeCounts[$0.key, default: 0] < Self.changesPerShard
      }
    }
  }

  /// Why these shards stay as they are.
  func obstacles(of shards: [ShardDescriptor]) -> [ShardKey: String] {
    var obstacles: [ShardKey: String] = [:]
    for group in StoredRules(original).groups(of: shards, policy) {
      let judge = MoveJudge(group, in: state, options: options, observed: observed)
      for (index, shard) in group.shards.enumerated() {
        obstacles[shard.key] =
          original.hasUnknownPolicy(shard.key.table)
          ? ShardSurvey.policyNotice(about: shard.key.table).description
          : judge.obstacle(of: index) ?? "the planners find no safe change for it"
      }
    }
    return obstacles
  }

  private func isDraining(_ shard: ShardDescriptor) -> Bool {
    shard.placements.contains { draining.contains($0.node) }
  }

  /// - Returns: The shards whose replicas the pass has changed, or that it has failed over.
  private mutating func pass(over shards: [ShardDescriptor]) throws(ClusterError) -> [ShardKey] {
    let keys = shards.map(\.key)
    let database = keys[0].database
    var pass = MaintenancePass(
      over: .database(database), policy: policy, options: options, observed: observed)
    pass.rehearse(for: original)
    // That step changes no shard that has a replica on a draining node.
    pass.steps.removeAll { $0 == .move }
    for shard in shards {
      for learner in shard.learners {
        pass.caughtUp.insert(ReplicaCatchupKey(shard: shard.key, node: learner.node))
      }
    }
    var changed: [ShardKey] = []
    var topology = Topology(of: database, in: state.limited(to: keys))
    while let step = pass.nextStep() {
      // The load of leaders can be evened with any shard, not only with those of this group.
      let changes = pass.plans(for: step, in: topology).changes.filter { $0.plan.loadMove == nil }
      guard !changes.isEmpty else { continue }
      for change in changes { try copy.play(.updatePlacement(change.shard, to: change.placements)) }
      pass.note(changes)
      // A repair hands the leadership over by itself, so no replica waits for a leader that works.
      changed += changes.filter { !$0.isTransfer || $0.isFailover }.map(\.shard)
      topology = Topology(of: database, in: state.limited(to: keys))
    }
    observed.space = pass.observed.space
    observed.space.completeCopies()
    return changed
  }
}

extension ClusterObservations {
  /// The observations once all nodes have settled or are lost, and all positions are level.
  fileprivate func afterLongTime() -> ClusterObservations {
    var later = ClusterObservations(replaceAfter: .zero, settlingTime: .zero)
    later.nodes = nodes.mapValues { node in
      NodeObservation(
        age: .zero, progress: NodeProgress(applied: node.progress.isEmpty ? nil : ApplyPosition(1)))
    }
    later.keepsUnreportedLeaders = keepsUnreportedLeaders
    later.learners.staged = learners.staged
    later.learners.failed = learners.failed
    return later
  }
}

extension ClusterState {
  fileprivate mutating func play(_ command: Command) throws(ClusterError) {
    _ = try apply(CommandBatch(command), at: snapshot.applied.next).get()
  }
}

extension ClusterSnapshot {
  /// A copy in which maintenance is not paused.
  func withMaintenanceResumed() throws(ClusterError) -> ClusterState {
    var copy = ClusterState(withRecordedLeadership())
    if isMaintenancePaused { try copy.play(.setMaintenancePaused(false)) }
    return copy
  }

  /// A view for a `Topology`, with only these shards. The others count as load, and their learners
  /// as followers, so that they do not use up a node's limit.
  ///
  /// - Parameter keys: Ascending.
  func limited(to keys: [ShardKey]) -> ClusterSnapshot {
    var (view, rows) = (self, ShardTree.Builder())
    var learners: [NodeID: Int] = [:]
    for key in keys {
      guard let row = shardRecords[key] else { continue }
      _ = rows.append(key, row)
      for placement in row.shard(key).placements where placement.role == .learner {
        learners[placement.node, default: 0] += 1
      }
    }
    view.shardRecords = rows.finish()
    for (node, counts) in replicaCounts() where counts.learners > 0 {
      let others = counts.learners - learners[node, default: 0]
      view.nodeCounts.updateValue(
        counts + ReplicaCounts(followers: others, learners: -others), forKey: node)
    }
    return view
  }
}
