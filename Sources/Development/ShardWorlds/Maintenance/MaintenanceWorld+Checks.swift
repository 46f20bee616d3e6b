import AionCatalog
import AionModel
import AionPlacement
import AionSimulation

extension MaintenanceWorld {
  /// A node is never marked down for silence while its agent relies on its lease.
  func checkLeases(after before: ClusterSnapshot) {
    for case (let old?, let new?) in state.snapshot.differences(
      of: NodeDescriptor.self, since: before)
    where old.isLive && !new.isLive && !new.isHeldDown {
      guard let node = nodesByID[new.id], let lease = node.process?.lease,
        lease.registration == new.registration?.epoch
      else { continue }
      let left = lease.validFor(at: instant(node.time(at: now)))
      if left > .zero { fail("lease", "\(new.id) is marked down with \(left) of its lease left") }
    }
  }

  /// Checks a plan against the reports that the leader had when the pass began.
  func check(_ change: ShardChange, of step: MaintenancePass.Step, in pass: Pass, as leader: Leader)
  {
    if pass.changed.contains(change.shard) { fail("one change a pass", "\(change)") }
    if scenario.weather == .brief, !change.added.isEmpty {
      fail("a brief absence copies nothing", "\(change)")
    }
    if step == .repair { checkPlace(in: change, dropped: leader.dropped) }
    checkPromotion(in: change, pass.ledger)
    guard scenario.reportsFollowers else { return }
    checkLeader(in: change, pass.ledger, since: leader.since)
    checkRemoval(in: change, pass.ledger)
  }

  private func checkLeader(in change: ShardChange, _ ledger: ReportLedger, since: Moment) {
    guard let old = change.expected.first(where: { $0.role == .leader })?.node,
      let new = change.placements.first(where: { $0.role == .leader })?.node, old != new
    else { return }
    func entry(_ node: NodeID) -> ReportLedger.Entry? {
      ledger.current(node, in: change.shard, state.snapshot)
    }
    // While no follower has reported, the shard is like one of an engine that reports none.
    guard change.expected.contains(where: { $0.role == .follower && entry($0.node) != nil }) else {
      return
    }
    for voter in change.expected where voter.role.isVoting {
      guard let other = entry(voter.node), !other.hasFallen else { continue }
      if other.position > entry(new)?.position ?? 0 {
        fail("the furthest leads", "\(voter.node) has reported \(other.position), but \(change)")
      }
    }
    if isSuspect(new, in: change, ledger) { fail("a suspect does not lead", "\(change)") }
    let isVoluntary =
      state.snapshot.isLive(old) && ledger.reports[old]?.entries[change.shard]?.hasFallen != true
    let age = Duration.microseconds((now - (ledger.registered[new] ?? since)).microseconds)
    if isVoluntary, age < scenario.rules.settlingTime {
      fail("settling", "\(new) has been live for \(age), but \(change)")
    }
  }

  private func isSuspect(_ node: NodeID, in change: ShardChange, _ ledger: ReportLedger) -> Bool {
    ledger.current(node, in: change.shard, state.snapshot)?.isBehind == true
  }

  private func checkRemoval(in change: ShardChange, _ ledger: ReportLedger) {
    func position(_ node: NodeID) -> UInt64 {
      ledger.current(node, in: change.shard, state.snapshot)?.position ?? 0
    }
    for voter in change.expected
    where voter.role.isVoting && change.placements.contains(where: { $0.node == voter.node })
      && isSuspect(voter.node, in: change, ledger)
    {
      if change.removed.contains(where: { position($0.node) > position(voter.node) }) {
        fail("replicas ahead of a suspect stay", "\(voter.node) is suspect, but \(change)")
      }
    }
  }

  private func checkPromotion(in change: ShardChange, _ ledger: ReportLedger) {
    for learner in change.expected
    where learner.role == .learner
      && change.placements.contains(where: { $0.node == learner.node && $0.role.isVoting })
    {
      if ledger.reports[learner.node]?.epoch ?? .zero < learner.leaseEpoch {
        fail("promotion", "\(learner.node) has not reported since its placement, but \(change)")
      }
    }
  }

  /// A repair does not go to a zone that has a voter while a zone without any replica has a
  /// candidate, whatever the limits are.
  private func checkPlace(in change: ShardChange, dropped: Set<ReplicaCatchupKey>) {
    guard change.removed.isEmpty,
      let zone = change.added.first.flatMap({ nodesByID[$0.node]?.zone })
    else { return }
    let candidates = state.snapshot.nodes().filter { $0.isLive && !$0.isDraining }.map(\.id)
      .filter { suits($0, change.shard) }
    let isShared = change.expected.contains {
      $0.role.isVoting && candidates.contains($0.node) && nodesByID[$0.node]?.zone == zone
    }
    let taken = change.expected.filter { placement in
      guard let node = state.snapshot.node(placement.node) else { return true }
      return !node.isHeldDown && !node.isDraining && suits(node.id, change.shard)
    }.map { nodesByID[$0.node]?.zone }
    let free = candidates.first { node in
      !taken.contains(nodesByID[node]?.zone) && !change.expected.contains { $0.node == node }
        // After a learner has stalled there, a node in another zone is better.
        && !dropped.contains(ReplicaCatchupKey(shard: change.shard, node: node))
    }
    if isShared, let free {
      fail("a limit does not choose", "\(free) is further away, but \(change)")
    }
  }
}

// MARK: - The end

extension MaintenanceWorld {
  /// The first thing that is not in order; nil once the cluster has healed.
  var disorder: String? {
    guard let leader else { return "the control plane has no leader" }
    if let learner = leader.staged.min() { return "the staged learner \(learner) is left" }
    if state.snapshot.isMaintenancePaused { return "maintenance is paused" }
    if scenario.hasPolicies, now < lastPlanned + .seconds(20) { return "the plans do not end" }
    let fit = fitNodes
    return state.snapshot.shards().lazy.compactMap { [self] shard in
      disorder(of: shard, on: fit.filter { suits($0.id, shard.key) }).map {
        "\(shard.key) \($0): \(shard.placements.words)"
      }
    }.first
  }

  var fitNodes: [SimulatedNode] {
    nodes.filter { !$0.isDead && state.snapshot.node($0.id)?.isDraining == false }
  }

  func failToHeal(_ disorder: String) {
    fail("healing", disorder)
    guard let leader else { return }
    let survey = ShardSurvey(of: state.snapshot, by: leader.runtime.look())
    for entry in survey.problems(among: Array(state.snapshot.shards())) {
      note("problem", "\(entry.shard.key) \(entry.shard.placements.words): \(entry.problems)")
    }
  }

  private func disorder(of shard: ShardDescriptor, on fit: [SimulatedNode]) -> String? {
    let stored = state.snapshot.policy(of: .table(shard.key.table))
    let (voters, factor) = (shard.voters, stored?.voters ?? scenario.rules.policy.replicationFactor)
    guard voters.allSatisfy({ voter in fit.contains { $0.id == voter.node } }) else {
      return "has a voter on a dead, draining or unsuitable node"
    }
    guard voters.count >= factor else { return "lacks voters" }
    guard voters.count == factor || (stored == nil && scenario.rules.options.replicaBalance == nil)
    else {
      return "has surplus voters"
    }
    // No voter could move to a zone that has two voters fewer and a free node.
    let counts = votersByZone(of: shard)
    for (zone, count) in zip(MaintenanceScenario.zones, counts) where count + 1 < counts.max() ?? 0
    {
      if fit.count(where: { $0.zone == zone }) > count { return "is badly spread" }
    }
    return nil
  }

  func votersByZone(of shard: ShardDescriptor) -> [Int] {
    MaintenanceScenario.zones.map { zone in shard.voters.count { nodesByID[$0.node]?.zone == zone }
    }
  }
}

extension [ShardPlacement] {
  fileprivate var words: String { map { "\($0.node):\($0.role)" }.joined(separator: " ") }
}
