import AionCatalog
import AionModel

extension ShardJudgement {
  /// For a shard whose leader serves, with no step under way.
  func serving(_ choice: inout LeaderRanking) -> Verdict {
    if let (node, returns) = successor(&choice) {
      return .step(.revoke(for: node, returns: returns))
    }
    let renewed = renewing(shard.voters.map(\.node))
    if renewed != shard.voters, shard.isMajority(isCaughtUp) { return .step(.beginVoters(renewed)) }
    switch shard.record.goal {
    case .leader(let node): return lead(by: node)
    case .placements(let wanted): return place(on: wanted)
    case .split(let point):
      guard (try? state.splitPoint(of: shard.key, asked: point)) != nil else {
        return .step(.cancel(reason: "its table has too many shards"))
      }
      if let splitRefusal { return .step(.cancel(reason: splitRefusal)) }
      let unheard = shard.present.filter { report(of: $0) == nil && elector.hasHost($0.node) }
      if !unheard.isEmpty, !hasLasted(age, ElectorTime.report) {
        return .wait(.reports(unheard.map(\.node)))
      }
      return shard.isMajority(isCaughtUp)
        ? .step(.revoke(for: leader.node, returns: false))
        : wait(
          for: shard.voters.filter { !isCaughtUp($0) }.map(\.node), atMost: rules.catchUpTimeout)
    case .survivor, nil:
      let returned = returnedLearners
      guard !returned.isEmpty, shard.isMajority(isCaughtUp) else { return returnOfLeader }
      return .step(.beginVoters((shard.voters + returned).sorted { $0.node < $1.node }))
    }
  }

  var splitRefusal: String? {
    for replica in shard.present {
      if elector.process(of: replica.node)?.traits.splits == false {
        return "the engine on \(replica.node) does not split"
      }
      if let reason = report(of: replica)?.splitRefusal {
        return "the engine on \(replica.node) refuses the split: \(reason)"
      }
    }
    return nil
  }

  /// The caught-up learners that were placed with their table while their nodes were away, as far
  /// as the shard lacks voters. They are promoted also where no maintenance runs.
  private var returnedLearners: [ShardReplica] {
    guard shard.shard.placements.count > shard.voters.count,
      let created = state.table(shard.key.table)?.created
    else { return [] }
    let wanted =
      state.policy(of: .table(shard.key.table))?.voters ?? elector.settings.replicationFactor
    let returned = shard.learners.filter { learner in
      guard let placement = shard.shard.placement(on: learner.node),
        let process = reporter(on: learner.node)
      else { return false }
      return placement.role == .learner && placement.leaseEpoch.index == created
        && process.isAfter(created)
        && isCaughtUp(learner)
    }
    if !returned.isEmpty { checkUpLater() }
    return state.isMaintenancePaused
      ? [] : Array(returned.prefix(max(0, wanted - shard.voters.count)))
  }

  /// For a shard whose engine elects. A term has one leader, so the claim of the highest term is
  /// the newest, in whichever order the reports arrive.
  func reported(_ choice: inout LeaderRanking) -> Verdict {
    let claims = tracked.reports.compactMap { last in last.report.election.map { (last.node, $0) } }
    let valid = claims.filter { $0.1.voters.contains($0.0) }
    if let (node, election) = valid.max(by: { ($0.1.term, $0.0) < ($1.1.term, $1.0) }),
      // During a change of voters, an engine may list the old and the new ones together.
      case let voters = Set(election.voters).sorted(),
      election.term > shard.record.term
        || election.term == shard.record.term && node == leader.node
          && voters != shard.voters.map(\.node)
    {
      // A step that does nothing would be proposed again at every review.
      let step = ShardStep.Action.elected(node, voters: voters, term: election.term)
      return state.allows(step, of: shard) ? .step(step) : .wait(.validElection(node))
    }
    // The leader knows the wish, and has not promoted them.
    if !shard.unwantedLearners.isEmpty,
      report(of: leader)?.election?.term == shard.record.term
    {
      return .step(.dropLearners)
    }
    // Planners leave a shard with a wish alone, so a hopeless wish would hold up its repair.
    if let node = neededForWish.first(where: isAbsent) {
      return .step(.cancel(reason: "\(node) is down, or its engine has failed"))
    }
    switch shard.record.goal {
    case nil:
      guard let (node, returns) = successor(&choice) else { return returnOfLeader }
      return .step(.aim(at: node, returns: returns))
    case .leader?
    where !hasLasted(idleTime(of: shard.voters.map(\.node), within: age), rules.catchUpTimeout),
      .placements? where !hasLasted(standstill(of: shard.learners.map(\.node)), rules.moveTimeout):
      return .wait(.engine)
    case .some: return .step(.cancel(reason: "its engine has not followed the wish"))
    }
  }

  /// The wished leader, and the nodes that are to become voters. All wished voters are needed if
  /// too many of them are absent for a majority.
  private var neededForWish: [NodeID] {
    guard case .placements(let wanted)? = shard.record.goal else { return [] }
    let voters = shard.voters.map(\.node)
    let next = wanted.filter(\.role.isVoting).map(\.node)
    if next != voters, next.count(where: isAbsent) * 2 >= next.count { return next }
    return wanted.filter { $0.role == .leader || $0.role.isVoting && !voters.contains($0.node) }
      .map(\.node)
  }

  private func isAbsent(_ node: NodeID) -> Bool {
    guard state.host(of: leader.node) != nil else { return !state.isLive(node) }
    return !elector.hasHost(node)
      || problems.contains { $0.node == node && $0.report.position == nil }
  }

  /// The voter that takes over from a leader whose node is about to stop.
  private func successor(_ choice: inout LeaderRanking) -> (NodeID, returns: Bool)? {
    guard elector.isLeaving(leader.node) else { return nil }
    let ready = shard.voters.filter { isCaughtUp($0) && isWilling($0.node) }.map(\.node)
      .filter { !elector.isLeaving($0) }
    let nodes =
      shard.record.home.flatMap { ready.contains($0) ? [$0] : nil } ?? leastDoubted(among: ready)
    return choice.best(of: nodes, for: shard.key.table) { _ in false }
      .map { ($0, state.host(of: leader.node)?.stop != nil) }
  }

  private var returnOfLeader: Verdict {
    guard let home = shard.record.home else { return .rest }
    if shard.replica(on: home) == nil { checkUpLater() }
    guard !elector.isLeaving(home) else { return .rest }
    return state.hostProcess(of: home) != nil && shard.voters.contains { $0.node == home }
      ? .step(.aim(at: home, returns: false))
      : .step(.cancel(reason: "\(home) has not returned from its stop"))
  }

  /// The replicas on these nodes. The new disk of a voter counts once it has caught up.
  private func renewing(_ nodes: [NodeID]) -> [ShardReplica] {
    nodes.compactMap { node in
      guard let present = shard.replica(on: node) else { return nil }
      return isCaughtUp(present) ? present : shard.voters.first { $0.node == node } ?? present
    }
  }

  private func lead(by node: NodeID) -> Verdict {
    guard !elector.isLeaving(node) else {
      return .step(.cancel(reason: "\(node) is about to stop"))
    }
    guard let voter = shard.voters.first(where: { $0.node == node }), isCaughtUp(voter),
      isWilling(node), shard.isMajority(isCaughtUp)
    else { return wait(for: [node], atMost: rules.catchUpTimeout) }
    return .step(.revoke(for: node, returns: false))
  }

  private func place(on wanted: [ShardPlacement]) -> Verdict {
    var next = wanted.filter(\.role.isVoting).map(\.node)
    let voters = shard.voters.map(\.node)
    let wantedLeader = wanted.first { $0.role == .leader }?.node
    if let wantedLeader, wantedLeader != leader.node, voters.contains(wantedLeader),
      next == voters || !next.contains(leader.node)
    {
      return lead(by: wantedLeader)
    }
    // Only learners differ, as after a restore.
    guard next != voters else {
      return .step(.cancel(reason: "its voters and leader are in place"))
    }
    if !next.contains(leader.node) { next = (next + [leader.node]).sorted() }
    let replicas = renewing(next)
    let late = replicas.filter { !isCaughtUp($0) }.map(\.node)
    let newcomers = late.filter { !voters.contains($0) }
    guard newcomers.isEmpty else {
      return wait(for: newcomers, since: standstill(of: newcomers), atMost: rules.moveTimeout)
    }
    // Otherwise the shard could take no writes once the change has begun.
    guard late.count * 2 < replicas.count, shard.isMajority(isCaughtUp) else {
      return wait(for: late, atMost: rules.catchUpTimeout)
    }
    return .step(.beginVoters(replicas))
  }

  /// The shard serves meanwhile, so progress extends the wait without limit.
  private func wait(
    for nodes: [NodeID], since time: Duration? = nil, atMost limit: Duration
  ) -> Verdict {
    let cause = Cause.catchingUp(nodes.isEmpty ? shard.voters.map(\.node) : nodes)
    let isHopeless = !nodes.isEmpty && nodes.allSatisfy { state.hostProcess(of: $0) == nil }
    let waited = min(
      time ?? idleTime(of: nodes, within: age), tracked.timeSinceQueued(at: now) ?? age)
    return !hasLasted(waited, limit) && !isHopeless
      ? .wait(cause) : .step(.cancel(reason: "it has waited \(cause)"))
  }
}
