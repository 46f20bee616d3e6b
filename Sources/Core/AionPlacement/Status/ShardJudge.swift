import AionModel

/// Finds the problems of a shard that follow from the nodes of its replicas alone.
struct ShardJudge {

  /// The facts about the nodes. A judge with equal facts gives equal findings.
  struct Facts: Equatable {
    var nodes: [NodeDescriptor]
    var lost: Set<NodeID>
    /// The kinds of shards for which maintenance is off or paused.
    var halted: Set<LeadershipKind>

    /// - Parameter lost: The silent nodes whose replicas are to be replaced.
    init(_ nodes: [NodeDescriptor], lost: Set<NodeID>, halted: Set<LeadershipKind> = []) {
      self.halted = halted
      self.nodes = nodes.map {
        NodeDescriptor(id: $0.id, rpcEndpoint: "", isLive: $0.isLive, isDraining: $0.isDraining)
      }
      self.lost = Set(
        nodes.filter { $0.isHeldDown || $0.isSilent && lost.contains($0.id) }.map(\.id))
    }
  }

  private(set) var nodes: NodeTable
  private let isLost: [Bool]
  private let candidateCount: Int
  private let isHalted: Bool
  /// The registered nodes, and those that only the policy names.
  private let places: NodeTable
  private var chooser: NodeChooser
  let zones: ZoneMap
  /// Whether a spread by zone would let shards outlive a zone, and the policy has none.
  private let hasUnusedZones: Bool

  init(
    _ facts: Facts, kind: LeadershipKind, policy: ReplicaPlacementPolicy, withoutHost: Set<NodeID>
  ) {
    var observed = ClusterObservations()
    observed.withoutHost = withoutHost
    observed.doubtsUnlabelled = true
    isHalted = facts.halted.contains(kind)
    let nodes = NodeTable(facts.nodes, policy: policy, observed: observed)
    self.nodes = nodes
    isLost = nodes.ids.map(facts.lost.contains)
    candidateCount = nodes.ids.indices.count(where: nodes.isCandidate)
    zones = ZoneMap(nodes.ids, policy)
    hasUnusedZones =
      zones.count(among: nodes.ids.indices.filter(nodes.isFit).map { nodes.ids[$0] }) >= 3
      && policy.replicationFactor >= 3 && !policy.spreadAttributes.contains(ZoneMap.attribute)
    let named = policy.nodeAttributes.keys.map { NodeDescriptor(id: $0, rpcEndpoint: "") }
    let places = NodeTable(
      policy.spreadAttributes.isEmpty ? [] : facts.nodes + named, policy: policy, observed: observed
    )
    self.places = places
    let fit = places.ids.indices.filter {
      places.satisfiesRequired[$0] && !withoutHost.contains(places.ids[$0])
    }
    chooser = NodeChooser(fit, of: places.count, spread: places.spread)
    for node in fit { chooser.offer(node, load: 0) }
  }

  mutating func findings(of replicas: ReplicaNodes) -> ShardFindings {
    var findings = ShardFindings(wantedVoters: nodes.policy.replicationFactor)
    var (staying, onCandidates) = (0, 0)
    func count(_ id: NodeID, as role: ReplicaRole) {
      let node = nodes.numberAddingUnregistered(id)
      findings.tally.count(
        Replica(node: node, role: role), isLive: nodes.isLive[node],
        isMisplaced: nodes.isMisplaced(node))
      if role == .follower, nodes.isCandidate(node),
        nodes.leaseRank[node] < nodes.leaseRank[findings.tally.leader]
      {
        findings.prefersOtherLeader = true
      }
      if nodes.isCandidate(node) { onCandidates += 1 }
      if nodes.isRegistered(node) ? nodes.isFit(node) && !isLost[node] : role.isVoting {
        staying += 1
      }
    }
    for (place, id) in replicas.voters.enumerated() {
      count(id, as: place == 0 ? .leader : .follower)
    }
    for id in replicas.learners { count(id, as: .learner) }
    let needsVoter = staying < findings.wantedVoters && findings.tally.hasLiveQuorum
    findings.lacksNode = needsVoter && onCandidates == candidateCount
    findings.awaitsMaintenance = needsVoter && !findings.lacksNode && isHalted
    let apart = zones.survivors(among: replicas.voters)
    findings.ignoresZones = hasUnusedZones && apart < quorum(of: replicas.voters.count)
    findings.survivors = (findings.tally.liveVoters - 1, apart)
    if apart > 0, findings.tally.downVoters > 0 {
      findings.survivors.ofZone = zones.survivors(
        among: replicas.voters.filter { nodes.number(of: $0).map { nodes.isLive[$0] } == true })
    }
    if places.count > 0 { judgeSpread(of: replicas.voters, &findings) }
    return findings
  }

  /// The spread is bad if another node would be further from the other voters than a follower is.
  private mutating func judgeSpread(of ids: [NodeID], _ findings: inout ShardFindings) {
    let voters = ids.compactMap { places.number(of: $0) }
    for node in voters { chooser.occupy(node) }
    defer { for node in voters { chooser.vacate(node) } }
    for follower in voters where places.ids[follower] != ids.first {
      chooser.vacate(follower)
      defer { chooser.occupy(follower) }
      let own = chooser.conflicts(of: follower)
      guard own > 0 else { continue }
      findings.isNarrow = true
      for node in voters { chooser.withdraw(node) }
      defer { for node in voters { chooser.offer(node, load: 0) } }
      if let other = chooser.choose(), other.conflicts < own {
        return findings.isBadlySpread = true
      }
    }
  }
}
