package import AionCatalog
import AionLeadership
package import AionModel

extension ClusterWatch {

  /// A copy that takes an operator's word as `Supervisor.Input.vouch` does, for a dry run.
  package func vouching(for nodes: [NodeID], in database: DatabaseID) -> ClusterWatch {
    var copy = self
    copy.vouch(for: nodes, in: database)
    return copy
  }

  /// A maintenance pass by the observations at this moment.
  ///
  /// - Parameter state: The catalog of the last call of `look`.
  package func pass(over database: DatabaseID, in state: ClusterSnapshot) -> MaintenancePass {
    pass(over: .database(database), in: state)
  }

  func pass(over scope: MaintenancePass.Scope, in state: ClusterSnapshot) -> MaintenancePass {
    var observed = observations(in: state)
    observed.idleVoters = elector.viewing(state, at: lastLook).idleVoters(
      among: scope.keys(in: state), at: lastLook)
    observed.space = space(
      in: state,
      anticipating: { key in
        !scope.contains(key) || state.shard(key).map(state.isClosedToPlanners) == true
      })
    observed.awaitsSizes = space.awaitsSizes(in: state, at: lookedAt)
    observed.spreadsTables = true
    observed.learners.copies.places = rules.largeCopies
    var pass = MaintenancePass(
      over: scope, policy: rules.policy, options: rules.options, observed: observed)
    pass.observedIn = (state.placementEpoch, state.nodes())
    pass.stored = StoredRules(state)
    pass.othersWithLearners = learners.shards(in: state).filter { !scope.contains($0.key) }
    pass.caughtUp = caughtUpLearners(in: state)
    if rules.pacesLeaders, let slice = scope.slice {
      pass.handOvers = rules.sliceLimit - slice.changing
    }
    return pass
  }

  func caughtUpLearners(in state: ClusterSnapshot) -> Set<ReplicaCatchupKey> {
    learners.hosted.union(table.caughtUpLearners(among: learners.shards(in: state)))
  }

  /// The facts by which a new table is placed.
  package func observationsForNewTables(in state: ClusterSnapshot) -> ClusterObservations {
    var observed = ClusterObservations()
    observed.doubtsUnlabelled = true
    observed.unstable = elector.avoidedNodes(at: lastLook)
    observed.space = space(in: state)
    return observed
  }

  mutating func inherit(staged keys: Set<ReplicaCatchupKey>, in state: ClusterSnapshot) {
    followShards(in: state)
    for key in keys { learners.noteStaged(key, relieving: nil) }
    makePassDue()
  }

  /// The learners that this leader has staged.
  package var stagedLearners: Set<ReplicaCatchupKey> {
    var staged: Set<ReplicaCatchupKey> = []
    for (node, own) in learners.byNode {
      for (shard, learner) in own where learner.isStaged {
        staged.insert(ReplicaCatchupKey(shard: shard, node: node))
      }
    }
    return staged
  }

  func facts(in state: ClusterSnapshot) -> ShardJudge.Facts {
    let lost = presences.filter { $0.value.node.isSilent && $0.value.isMature }.keys
    let halted = LeadershipKind.allCases.filter { isHalted($0, in: state) }
    return ShardJudge.Facts(state.nodes(), lost: Set(lost), halted: Set(halted))
  }

  /// The drains that have made no progress for longer than a pass and the settling of a node
  /// explain.
  package var stalledDrains: [NodeID: Duration] {
    let limit = rules.stuckAfter + rules.settlingTime + (rules.passInterval ?? .zero)
    return stalled.drains.mapValues { lookedAt - $0.since }.filter { $0.value >= limit }
  }

  /// The nodes whose agents report no position.
  package var nodesWithoutPositions: Set<NodeID> {
    Set(table.reports.filter { $0.value.newest?.progress.isEmpty == true }.keys)
      .filter { !elector.hasHost($0) }
  }

  /// As `NodeObservation.sharesOutage`.
  func sharesOutage(_ presence: Presence) -> Bool {
    guard presence.node.isLive, let life = presence.node.registration?.timeToLive.duration else {
      return false
    }
    // Agents call three times in a time to live.
    let isLate = table.silence(of: presence.node.id, at: lastLook) ?? .zero > life / 2
    return isLate || presence.hasReturned && outageEnd != nil && lookedAt - presence.since < life
  }

  func observations(in state: ClusterSnapshot) -> ClusterObservations {
    var observed = ClusterObservations(
      replaceAfter: rules.replaceAfter, settlingTime: rules.settlingTime)
    observed.keepsUnreportedLeaders = rules.keepsUnreportedLeaders
    observed.doubtsUnlabelled = true
    observed.isBeingLabelled = labelling.end != nil
    observed.followsOutage = outageEnd != nil
    observed.space = space.known
    // Without heartbeats there are no reports to wait for, and the application judges the nodes.
    for (id, presence) in presences where rules.getsHeartbeats {
      let node = presence.node
      let reports = table.reports[id] ?? NodeReports()
      var observation = reports.observation(of: node, age: lookedAt - presence.since)
      observation.isUnheard = node.isLive && node.registration != nil && reports.newest == nil
      observation.sharesOutage = sharesOutage(presence)
      observed.nodes[id] = observation
    }
    observed.unstable = elector.avoidedNodes(at: lastLook)
    observed.sickReplicas = elector.replicasToReplace
    for (key, nodes) in observed.sickReplicas {
      for node in nodes where learners.byNode[node]?[key] != nil {
        observed.learners.overdue.insert(ReplicaCatchupKey(shard: key, node: node))
      }
    }
    observed.learners.staged = stagedLearners
    observed.learners.failed = learners.failed
    for (learner, stall) in stalls(in: state) where stall.isOverdue {
      observed.learners.overdue.insert(learner)
    }
    return observed
  }

  /// A learner on a live node that has made no progress for `stuckAfter` or longer.
  struct Stall {
    var duration: Duration
    /// Whether its node and the node of its leader both report positions.
    var isReported: Bool
    var isOverdue: Bool
  }

  func stalls(in state: ClusterSnapshot) -> [ReplicaCatchupKey: Stall] {
    var stalls: [ReplicaCatchupKey: Stall] = [:]
    for (node, all) in learners.byNode {
      guard let presence = presences[node], presence.node.isLive else { continue }
      for (key, learner) in all {
        // Of a node with an agent, only a report can show that there is no progress.
        let hasAgent = presence.node.registration != nil
        let own =
          hasAgent
          ? learner.stalled(at: lookedAt) : lookedAt - max(learner.reported, presence.since)
        guard own >= rules.stuckAfter, let shard = state.shard(key) else { continue }
        let turn = learners.lastWork(before: learner, on: node, of: shard).map { lookedAt - $0 }
        guard case let duration = min(own, turn ?? own), duration >= rules.stuckAfter else {
          continue
        }
        let hasMeasure =
          table.measure(of: shard) != nil || state.leadership(of: key.table) != .recorded
        // Another source, such as a PostgreSQL primary, knows how far this learner is.
        if rules.keepsUnreportedLeaders, !hasMeasure { continue }
        let timeout = rules.learnerTimeout * (1 << min(learners.failed[key]?.count ?? 0, 8))
        stalls[ReplicaCatchupKey(shard: key, node: node)] = Stall(
          duration: duration, isReported: hasMeasure && hasAgent,
          isOverdue: hasMeasure && min(hasAgent ? learner.failing ?? own : own, duration) >= timeout
        )
      }
    }
    return stalls
  }
}

extension ClusterWatch {
  /// The shards whose learners are watched, in the order of their keys.
  package var shardsWithLearners: [ShardKey] {
    Set(learners.byNode.values.flatMap(\.keys)).sorted()
  }

  /// The last reported position of each replica, for people.
  package func positions(of shard: ShardDescriptor, in state: ClusterSnapshot) -> [NodeID: String] {
    let observed = state.hostedShard(shard.key) == nil ? observations(in: state).nodes : [:]
    var positions: [NodeID: String] = [:]
    for node in shard.placements.map(\.node) {
      let progress = observed[node]?.progress
      positions[node] =
        elector.position(of: shard.key, on: node)?.description
        ?? (progress?.shards[shard.key] ?? progress?.applied)?.description
    }
    return positions
  }
}
