import AionCatalog
import AionLeadership
import AionModel

/// All that is known about one shard.
struct ExaminedShard {
  let shard: ShardDescriptor
  let group: PolicyGroup.Key
  /// By the nodes of its replicas alone.
  let plain: ShardFindings
  fileprivate(set) var known: ShardFindings
  /// The causes that `plain` lacks.
  private(set) var observed: [ShardCondition] = []
  fileprivate var hosted: HostedFindings?
  /// The replicas that may have lost data.
  fileprivate var suspects: [NodeID] = []

  init(_ shard: ShardDescriptor, in group: PolicyGroup.Key, _ plain: ShardFindings) {
    self.shard = shard
    self.group = group
    self.plain = plain
    known = plain
  }

  mutating func add(_ condition: ShardCondition) {
    observed.append(condition)
    if let cause = condition.cause { known.observe(cause) }
  }
}

// MARK: - Observations

extension ShardSurvey {
  func observeHosts(of examined: inout ExaminedShard) {
    guard let found = elector.findings(about: examined.shard.key, at: watch.lastLook) else {
      return
    }
    examined.hosted = found
    examined.known.tally.liveVoters -= found.idleVoters.count
    if let quorum = found.interimQuorum {
      examined.known.tally.voters = quorum.voters
      examined.known.tally.liveVoters = quorum.working
      examined.known.tally.isLeaderLive = true
    }
    for condition in found.conditions { examined.add(condition) }
  }

  func observePositions(of examined: inout ExaminedShard, at index: Int, in pass: ReplicaPass) {
    guard pass.table[index].contains(where: { pass.nodes.mayBeSuspect($0.node) }) else { return }
    let positions = pass.table.positions(of: index)
    if positions.isLeaderSuspect { examined.known.observe(.noLeader) }
    for report in positions.reports
    where report.isSuspect || (report.replica.isLeader && positions.isLeaderSuspect) {
      guard let fall = report.fall else { continue }
      let node = pass.nodes.ids[report.replica.node]
      examined.suspects.append(node)
      examined.add(ShardCondition(.suspectReplica, "\(node) may have lost data: \(fall)"))
    }
  }

  /// A voter on a live node is no reserve if it does not work.
  func countSurvivors(of examined: inout ExaminedShard, in zones: ZoneMap) {
    guard examined.hosted != nil || !examined.suspects.isEmpty else { return }
    // Nothing would replace a former leader.
    guard examined.hosted?.interimQuorum == nil else { return examined.known.survivors = (0, 0) }
    let useless = absentVoters(of: examined).map(\.node) + examined.suspects
    // A node with a reserved stop may go at any moment.
    let working = examined.shard.voters.map(\.node).filter {
      !useless.contains($0) && state.host(of: $0)?.stop == nil
    }
    examined.known.survivors = (working.count - 1, zones.survivors(among: working))
  }

  func observeMaintenance(
    of examined: inout ExaminedShard, at index: Int, in pass: inout ReplicaPass
  ) {
    if let setbacks = watch.stalled.setbacks(of: examined.shard) {
      let text = "stuck: \(setbacks.count) plans in a row have failed; the last: \(setbacks.last)"
      examined.add(ShardCondition(.stuck, text, for: watch.lookedAt - setbacks.since))
    }
    guard examined.plain.tally.learners > 0 else { return }
    let unneeded = pass.unneededLearners(of: index)
    for learner in pass.table[index] where !learner.isVoting && !unneeded.contains(learner.node) {
      let node = pass.nodes.ids[learner.node]
      guard let stall = stalls[pass.key(of: learner.node, in: index)] else {
        examined.add(ShardCondition(.change, "learner \(node) is to become a voter"))
        continue
      }
      let cause =
        stall.isReported
        ? ""
        : "; it or its leader reports no position: once it has the data, run aionctl "
          + "maintenance DATABASE --apply --caught-up \(node)"
      let seconds = stall.duration.components.seconds
      let text = "stuck: learner \(node) has made no progress for \(seconds) s\(cause)"
      examined.add(ShardCondition(.stuck, text, for: stall.duration))
    }
    // The planners do not know the goal of a change that an operator has asked for.
    for learner in unneeded where state.hostedShard(examined.shard.key)?.record.goal == nil {
      examined.add(
        ShardCondition(.unneededLearner, "learner \(pass.nodes.ids[learner]) is not needed"))
    }
  }
}

// MARK: - Words

extension ShardSurvey {
  /// The worst of the causes, with what to do.
  func condition(of examined: ExaminedShard, among causes: [ShardCondition]) -> ShardCondition {
    guard let cause = examined.known.worstCause,
      var worst = causes.last(where: { $0.cause == cause })
    else { return ShardCondition() }
    // A seal may be only the last chapter of an outage.
    worst.duration = causes.filter { $0.state == worst.state }.compactMap(\.duration).max()
    worst.remedy = worst.remedy ?? advice(for: cause, of: examined)
    return worst
  }

  func causes(of examined: ExaminedShard) -> [ShardCondition] {
    let known = examined.known
    guard known.worstCause != nil else { return [] }
    let tally = known.tally
    let times = absentVoters(of: examined).compactMap(\.duration)
    var causes: [ShardCondition] = []
    func add(
      _ cause: ShardCondition.Cause, _ text: @autoclosure () -> String, for time: Duration? = nil
    ) {
      if known.has(cause) { causes.append(ShardCondition(cause, text(), for: time)) }
    }
    add(.noLeader, "no leader", for: examined.shard.leader.flatMap { downtime(of: $0.node) })
    add(.noQuorum, "no quorum", for: timeWithoutQuorum(of: tally.voters, absentFor: times))
    let wanted = known.wantedVoters
    add(
      .underReplicated, "under-replicated: \(tally.liveVoters) of \(wanted) voters live",
      for: times.max())
    add(.overReplicated, "over-replicated: \(tally.voters) of \(wanted) voters")
    add(.badlySpread, "badly spread")
    if known.lacksNode { add(.stuck, "stuck: no node can take another voter") }
    add(
      .maintenanceOff,
      "not repaired: "
        + (watch.rules.settingThatHalts(examined.group.kind).map { "\($0) is off" }
          ?? "maintenance is paused"))
    causes += examined.observed
    if let worst = causes.lastIndex(where: { $0.cause == known.worstCause }) {
      for activity in elector.activities(of: examined.shard.key, at: watch.lastLook) {
        causes[worst].text += "; \(activity)"
      }
    }
    return causes
  }

  private func advice(for cause: ShardCondition.Cause, of examined: ExaminedShard) -> Remedy? {
    let key = examined.shard.key
    let lost = examined.hosted?.lostDisks ?? []
    let absent = absentVoters(of: examined).map(\.node).filter { !lost.contains($0) }
    let force: Remedy = "accept that writes may be lost: aionctl shards recover \(key) --force"
    // Such a node may well be running.
    let marked = absent.first { state.node($0)?.isHeldDown == true }
    let running = absent.filter(elector.hasHost)
    let away = absent.filter { !running.contains($0) }
    let bringBack = [
      away.isEmpty
        ? nil
        : "bring back \(away.names)" + (marked.map { " (aionctl nodes mark \($0) live)" } ?? ""),
      running.isEmpty ? nil : "check the engine and the disk of \(running.names)",
    ].compactMap(\.self).joined(separator: ", and ")
    switch cause.declaration.advice {
    case .bringBackOrForce:
      if examined.hosted?.needsForce == true {
        // Force chooses among the replicas that answer, and those may all be empty.
        return absent.isEmpty ? force : "first \(bringBack); then \(force)"
      }
      guard !absent.isEmpty else { break }
      let mayForce = examined.group.kind == .granted && examined.known.has(.noQuorum)
      return mayForce ? "\(bringBack), or \(force)" : "\(bringBack)"
    case .addNode:
      if examined.known.lacksNode { return "start another node that can take the shard" }
    case .makeRoom: return "\(ShardCondition.roomAdvice)"
    case .runMaintenance:
      guard let setting = watch.rules.maintenanceOff, !state.isMaintenancePaused else {
        return "aionctl maintenance resume"
      }
      return "turn \(setting) on, or: aionctl maintenance \(key.database) --apply"
    case .bringBack:
      if state.hasUnknownPolicy(key.table) { return Self.policyNotice(about: key.table) }
      if !absent.isEmpty { return "\(bringBack)" }
    case .awaitPlanners:
      if state.hasUnknownPolicy(key.table) { return Self.policyNotice(about: key.table) }
    case .dropLearners: return "aionctl maintenance \(key.database) --drop-learners"
    case .askWhy: break
    case .nothing: return nil
    }
    return Self.question(about: key)
  }

  static func question(about key: ShardKey) -> Remedy { "aionctl shards why \(key)" }

  private func absentVoters(of examined: ExaminedShard) -> [(node: NodeID, duration: Duration?)] {
    let down = examined.shard.voters.map(\.node).filter { !state.isLive($0) }
    return down.map { ($0, downtime(of: $0)) } + (examined.hosted?.idleVoters ?? [])
  }

  /// Nil for a live node.
  func downtime(of node: NodeID) -> Duration? {
    watch.presences[node].flatMap { $0.node.isLive ? nil : watch.lookedAt - $0.since }
  }

  /// The time since the absence that has cost the majority.
  func timeWithoutQuorum(of voters: Int, absentFor times: [Duration]) -> Duration? {
    times.sorted(by: >).dropFirst(voters - quorum(of: voters)).first
  }
}
