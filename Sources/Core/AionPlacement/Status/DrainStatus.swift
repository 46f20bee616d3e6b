package import AionCatalog
package import AionModel

/// The progress of a node's drain, and the obstacle that keeps replicas on the node.
package struct DrainStatus: Equatable, Sendable {
  package let node: NodeID
  /// Replicas that are still on the node, of all databases, and of dropped tables that are kept.
  package let replicasLeft: Int
  /// nil while maintenance can continue the drain.
  package let obstacle: DrainObstacle?

  package init(node: NodeID, replicasLeft: Int, obstacle: DrainObstacle?) {
    self.node = node
    self.replicasLeft = replicasLeft
    self.obstacle = obstacle
  }
}

/// Why the replicas of a draining node do not move away.
package indirect enum DrainObstacle: Equatable, Sendable, CustomStringConvertible {
  /// Sharding or auto-rebalance is off, or no learners may be staged. `other` is the obstacle that
  /// a maintenance pass would meet.
  case maintenanceOff(other: DrainObstacle?)
  /// Maintenance is paused. `other` is the obstacle that is left once it is resumed.
  case paused(other: DrainObstacle?)
  case withoutQuorum(shards: Int)
  /// All other nodes that could take these shards have a replica of them already, are down, or are
  /// being drained.
  case noNodeLeft(shards: Int)
  /// The nodes that could take these shards are too full.
  case noRoom(shards: Int)
  /// Learners are promoted only after the agents of their node and of the leader's have reported
  /// that they are caught up. `node` is the first node that lacks one.
  case noAgent(shards: Int, on: NodeID)
  /// The node leads these shards, and reports no position. With a PostgreSQL primary, maintenance
  /// moves no such leader.
  case leadsUnreported(shards: Int)
  /// For this time no replica has left, and no learner has advanced.
  case noProgress(Duration)
  /// Dropped tables are not moved. The text names them.
  case kept(String)
  /// Nor are tables that were adopted without their policies.
  case unknownPolicy(TableKey)

  /// Whether an operator has chosen it, so that it is no fault.
  package var isManual: Bool {
    switch self {
    case .maintenanceOff, .paused, .kept, .unknownPolicy: true
    case .withoutQuorum, .noNodeLeft, .noRoom, .noAgent, .leadsUnreported, .noProgress: false
    }
  }

  package var description: String {
    switch self {
    case .maintenanceOff(let other):
      "nothing moves its replicas automatically: distributed.sharding.enabled, "
        + "distributed.sharding.auto_rebalance or maintenance.interval is off; turn it on, or run "
        + "aionctl maintenance DATABASE --apply"
        + (other.map { "; that alone will not do: \($0)" } ?? "")
    case .paused(let other):
      ShardSurvey.pauseNotice + (other.map { "; that alone will not do: \($0)" } ?? "")
    case .withoutQuorum(let shards):
      "\(shards) of its shards have no live quorum; bring back the nodes that are down"
    case .noNodeLeft(let shards):
      "no other node can take \(shards) of its shards; add a live node, or stop draining one"
    case .noRoom(let shards):
      "no other node has room for \(shards) of its shards; \(ShardCondition.roomAdvice)"
    case .noAgent(let shards, let node):
      "nothing reports whether the new replicas of \(shards) of its shards have caught up; start "
        + "agents on the nodes that have none, such as \(node), or say so yourself: aionctl "
        + "maintenance DATABASE --apply --caught-up NODE"
    case .leadsUnreported(let shards):
      "it leads \(shards) of its shards; promote a standby of PostgreSQL, and say so with aionctl "
        + "shards lead"
    case .kept(let names):
      "it keeps copies of the dropped \(names); wait for the purge, or run aionctl tables undrop "
        + "or purge"
    case .unknownPolicy(let table): ShardSurvey.policyNotice(about: table).description
    case .noProgress(let time):
      "it has made no progress for \(time.components.seconds) s; aionctl shards list --node NODE "
        + "lists its shards, and aionctl shards why says what each waits for"
    }
  }
}

extension ReplicationTotals {
  /// The draining nodes that still have replicas, in the order of their ids.
  ///
  /// - Parameters:
  ///   - maintains: Whether the leader of the control plane runs maintenance passes automatically.
  ///   - onlyKeepsVoters: As in `MaintenanceRules`.
  ///   - needsAgents: Whether only agents report which learners have caught up. A PostgreSQL
  ///     primary may do so, too.
  ///   - withoutPositions: The nodes whose agents report no position.
  ///   - stalled: As `ClusterWatch.stalledDrains`.
  ///   - withoutRoom: For each node, the number of its shards that wait for room.
  package func drains(
    in snapshot: ClusterSnapshot, configuration: ShardingConfiguration, maintains: Bool,
    onlyKeepsVoters: Bool = false, needsAgents: Bool = true, withoutPositions: Set<NodeID> = [],
    stalled: [NodeID: Duration] = [:], withoutRoom: [NodeID: Int] = [:]
  ) -> [DrainStatus] {
    let nodes = snapshot.nodes()
    let draining = nodes.filter { $0.isDraining && snapshot.copyCount(on: $0.id) > 0 }
    guard !draining.isEmpty else { return [] }
    let groups = byPolicy.values.map { totals in
      let takers = ReplicaTakers(
        nodes, policy: totals.rules, withoutHost: totals.judge.nodes.observed.withoutHost,
        needsAgents: needsAgents, withoutPositions: withoutPositions)
      return (totals, takers)
    }
    let maintainsAll = maintains && configuration.isEnabled && configuration.autoRebalance
    let mayStage = configuration.maxLearnersPerShard > 0 && configuration.maxLearnersPerNode > 0
    return draining.map { node in
      let hasRecorded = byPolicy.contains { key, totals in
        key.kind == .recorded && totals.shardsByDrainingNode[node.id]?.isEmpty == false
      }
      let canMaintain = mayStage && (maintainsAll || onlyKeepsVoters && !hasRecorded)
      // A drain that nothing carries on is not stalled.
      let stall = onlyKeepsVoters && hasRecorded ? nil : stalled[node.id]
      var obstacle =
        self.obstacle(to: node.id, groups) ?? withoutRoom[node.id].map(DrainObstacle.noRoom)
        ?? snapshot.unmovableTables(on: node.id) ?? stall.map(DrainObstacle.noProgress)
      if !canMaintain { obstacle = .maintenanceOff(other: obstacle) }
      if snapshot.isMaintenancePaused { obstacle = .paused(other: obstacle) }
      return DrainStatus(
        node: node.id, replicasLeft: snapshot.copyCount(on: node.id), obstacle: obstacle)
    }
  }

  private func obstacle(
    to node: NodeID, _ groups: [(PolicyTotals, ReplicaTakers)]
  ) -> DrainObstacle? {
    var (withoutQuorum, withoutNode, withoutAgent, led) = (0, 0, 0, 0)
    var nodeWithoutAgent: NodeID?
    for (totals, takers) in groups {
      var judge = totals.judge
      for (replicas, count) in totals.shardsByDrainingNode[node] ?? [:] {
        guard judge.findings(of: replicas).tally.hasLiveQuorum else {
          withoutQuorum += count
          continue
        }
        if replicas.voters.first == node, takers.keepsLeader(on: node) { led += count }
        switch takers.prospect(of: replicas, leaving: node) {
        case .good: break
        case .noNode: withoutNode += count
        case .noAgent(let lacking):
          withoutAgent += count
          nodeWithoutAgent = min(nodeWithoutAgent ?? lacking, lacking)
        }
      }
    }
    if withoutQuorum > 0 { return .withoutQuorum(shards: withoutQuorum) }
    if withoutNode > 0 { return .noNodeLeft(shards: withoutNode) }
    if led > 0 { return .leadsUnreported(shards: led) }
    return nodeWithoutAgent.map { .noAgent(shards: withoutAgent, on: $0) }
  }
}

extension ClusterSnapshot {
  fileprivate func unmovableTables(on node: NodeID) -> DrainObstacle? {
    if case let kept = keptShards(on: node), !kept.isEmpty {
      return .kept(keptNames(of: kept.map(\.key)))
    }
    guard policy(named: PlacementPolicy.unknownName) != nil else { return nil }
    return tables().map(\.key).first { table in
      hasUnknownPolicy(table) && shards(of: table).contains { $0.placement(on: node) != nil }
    }.map(DrainObstacle.unknownPolicy)
  }
}

/// The nodes that can take replicas from a draining one, by the rules of the planners.
private struct ReplicaTakers {
  private let replicationFactor: Int
  /// By ascending id, so that the answers do not depend on the order of a set.
  private let candidates: [NodeID]
  private let candidateSet: Set<NodeID>
  /// Live nodes without an agent or, beside PostgreSQL, without positions.
  private let nodesWithoutAgent: Set<NodeID>
  private let needsAgents: Bool

  enum Prospect {
    case good
    case noNode
    case noAgent(on: NodeID)
  }

  init(
    _ nodes: [NodeDescriptor], policy: ReplicaPlacementPolicy, withoutHost: Set<NodeID>,
    needsAgents: Bool,
    withoutPositions: Set<NodeID>
  ) {
    replicationFactor = policy.replicationFactor
    candidates = nodes.filter { node in
      node.isLive && !node.isDraining && policy.hasRequiredAttributes(node.id)
        && !withoutHost.contains(node.id)
    }.map(\.id)
    candidateSet = Set(candidates)
    nodesWithoutAgent = Set(nodes.filter { $0.isLive && $0.registration == nil }.map(\.id))
      .union(needsAgents ? [] : withoutPositions)
    self.needsAgents = needsAgents
  }

  /// Whether a live node has an agent; true for all nodes if agents are not needed.
  private func hasAgent(_ node: NodeID) -> Bool {
    !needsAgents || !nodesWithoutAgent.contains(node)
  }

  /// Whether only an operator moves the leaderships of a live node.
  func keepsLeader(on node: NodeID) -> Bool { !needsAgents && nodesWithoutAgent.contains(node) }

  /// Whether the replica on `node` can move away, given the other replicas of the shard.
  func prospect(of replicas: ReplicaNodes, leaving node: NodeID) -> Prospect {
    let free = candidates.lazy.filter { !replicas.contains($0) }
    // A learner on a draining node moves without waiting for anything.
    guard replicas.voters.contains(node) else { return free.isEmpty ? .noNode : .good }
    // Enough voters stay, so this one is dropped.
    if replicas.voters.count(where: candidateSet.contains) >= replicationFactor { return .good }
    // A learner that is staged already is waited for. Only without one is another node needed.
    let staged = replicas.learners.filter(candidateSet.contains)
    guard let first = staged.first ?? free.first else { return .noNode }
    let canReport =
      staged.isEmpty ? free.contains(where: hasAgent) : staged.contains(where: hasAgent)
    if !canReport { return .noAgent(on: first) }
    // The leadership leaves a draining node, with or without an agent.
    guard let leader = replicas.voters.first, leader != node, !hasAgent(leader) else {
      return .good
    }
    return .noAgent(on: leader)
  }
}
