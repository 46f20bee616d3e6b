import AionCatalog
import AionModel
import AionPlacement
import AionSimulation

extension MaintenanceWorld {
  /// Injects a fault every few seconds until the healing begins.
  func injectFaults() {
    guard !isHealing else { return }
    let node = faults.one(of: nodes)
    switch faults.below(scenario.weather == .brief ? 4 : 12) {
    case 0, 1, 2: takeAway(node, for: briefAbsence(of: node))
    case 3: interruptControlPlane()
    case 4, 5: takeAway(node, for: .seconds(faults.number(in: 30...90)))
    case 6: loseDisk(of: node)
    case 7: kill(node)
    case 8: drain(node)
    case 9: holdDown(node)
    case 10: placeLearner(on: node)
    default: loseZone(node.zone)
    }
    if scenario.weather == .stalling, !nodes.contains(where: \.isStalled) {
      note("learners stall", "\(node.id)")
      node.isStalled = true
    }
    after(faults.span(around: .seconds(6))) { [self] in injectFaults() }
  }

  /// So short that the node is back before `replace_after`, even if some heartbeats are lost.
  private func briefAbsence(of node: SimulatedNode) -> Span {
    let limit = Int(scenario.rules.replaceAfter / .milliseconds(1))
    return .milliseconds(
      faults.number(in: 100...(limit - 2 * Int(node.timeToLive.milliseconds))))
  }

  private func takeAway(_ node: SimulatedNode, for span: Span) {
    // One absence must not prolong another.
    guard node.isServing, let process = node.process, state.snapshot.isLive(node.id),
      process.lease.validFor(at: instant(node.time(at: now))) > node.timeToLive.duration / 2
    else { return }
    switch faults.below(3) {
    case 0:
      note("node cut off", "\(node.id) for \(span) s")
      node.isCutOff = true
    case 1:
      note("node crashed", "\(node.id) for \(span) s")
      node.process = nil
    default:
      note("node shut down", "\(node.id) for \(span) s")
      var goodbye = heartbeat(of: node, process)
      goodbye.isGoodbye = true
      node.process = nil
      send(goodbye, from: node)
    }
    after(span) { [self] in
      node.isCutOff = false
      start(node)
    }
  }

  private func loseZone(_ zone: String) {
    let span = Span.seconds(faults.number(in: 20...80))
    for node in nodes where node.zone == zone { takeAway(node, for: span) }
  }

  private func interruptControlPlane() {
    guard leader != nil else { return }
    note("control plane lost its leader", "")
    deposeLeader()
    after(.milliseconds(faults.number(in: 100...8_000))) { [self] in electLeader() }
  }

  private func loseDisk(of node: SimulatedNode) {
    guard node.process != nil else { return }
    note("disk lost", "\(node.id)")
    node.process = nil
    node.replicas = node.replicas.mapValues { _ in SimulatedNode.Replica() }
    after(faults.span(around: .seconds(2))) { [self] in start(node) }
  }

  /// At most one node dies, so that every shard keeps a quorum.
  private func kill(_ node: SimulatedNode) {
    guard scenario.rules.policy.replicationFactor >= 3, !nodes.contains(where: \.isDead) else {
      return
    }
    note("node died", "\(node.id)")
    (node.process, node.isDead) = (nil, true)
  }
}

// MARK: - Operators

extension MaintenanceWorld {
  private func drain(_ node: SimulatedNode) {
    let draining = state.snapshot.nodes().first(where: \.isDraining)
    note(draining == nil ? "drain begun" : "drain called off", "\(draining?.id ?? node.id)")
    propose(CommandBatch(.setNodeDraining(draining?.id ?? node.id, to: draining == nil)))
  }

  private func holdDown(_ node: SimulatedNode) {
    note("node marked down", "\(node.id)")
    propose(CommandBatch(.markNode(node.id, live: false)))
    after(.seconds(faults.number(in: 2...40))) { [self] in
      if !node.isDead { propose(CommandBatch(.markNode(node.id, live: true))) }
    }
  }

  private func placeLearner(on node: SimulatedNode) {
    let shard = faults.one(of: Array(state.snapshot.shards()))
    guard shard.placement(on: node.id) == nil else { return }
    note("learner placed by hand", "\(shard.key) on \(node.id)")
    let learner = ShardPlacement(shard: shard.key.shard, node: node.id, role: .learner)
    let placements = shard.placements + [learner]
    propose(CommandBatch(.updatePlacement(shard.key, to: placements, expecting: shard.placements)))
  }

  /// Ends the faults. A drain goes on, a dead node stays silent, and learners go on stalling if
  /// their zone has enough other nodes.
  func heal() {
    note("healing", "")
    isHealing = true
    for node in nodes {
      node.isCutOff = false
      node.speed *= 5
      if scenario.nodesPerZone < 4 || scenario.rules.policy.replicationFactor > 3
        || scenario.hasPolicies
      {
        node.isStalled = false
      }
      start(node)
    }
    every(.seconds(10)) { [self] in
      markNodes()
      if scenario.hasPolicies { healPolicies() }
      return true
    }
    every(.seconds(120)) { [self] in
      acceptLosses()
      return true
    }
  }

  private func markNodes() {
    for node in state.snapshot.nodes() where node.registration == nil {
      let isDead = nodesByID[node.id]?.isDead == true
      // A leader that has never heard a node's agent cannot miss it.
      let isUnheard = leader?.ledger.reports[node.id] == nil
      if !isDead, !node.isLive { propose(CommandBatch(.markNode(node.id, live: true))) }
      if isDead, node.isLive, isUnheard { propose(CommandBatch(.markNode(node.id, live: false))) }
    }
  }

  /// If only a dead voter or a learner has kept its data, the shard waits for an operator's word.
  private func acceptLosses() {
    guard let leader else { return }
    for shard in state.snapshot.shards() {
      let live = shard.voters.map(\.node).filter { nodesByID[$0]?.isDead == false }
      let entries = live.compactMap { leader.ledger.reports[$0]?.entries[shard.key] }
      guard live.count < shard.placements.count, entries.count == live.count,
        entries.allSatisfy(\.hasFallen)
      else { continue }
      note("loss accepted", "\(shard.key)")
      leader.runtime.step(.vouch(live, in: shard.key.database))
      leader.ledger.trust(live)
    }
  }
}
