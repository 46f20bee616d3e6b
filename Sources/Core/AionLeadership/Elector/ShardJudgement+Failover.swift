import AionCatalog
import AionModel

extension ShardJudgement {
  /// What the reports of a sealed shard allow.
  private enum Candidates {
    /// `alone`: the other voters may lack writes, and become learners.
    case replicas([ShardReplica], alone: Bool)
    case unknown(Cause)
  }

  /// A grant is safe once the new leader has every acknowledged write, and the old one can no
  /// longer answer a read from its own copy. The choice among the candidates is only a preference.
  func failover(
    sealedAt epoch: GrantEpoch, by rule: ShardLeadership.SealRule, _ choice: inout LeaderRanking
  ) -> Verdict {
    switch candidates(by: rule) {
    case .unknown(let cause): return .wait(cause)
    case .replicas(let replicas, let alone):
      guard isOldLeaseOver(sealedAt: epoch, rule) else { return .wait(.lease(leader.node)) }
      if let lateHolder { return .step(.include(lateHolder)) }
      let nodes = preferred(among: replicas)
      if case let better = awaitedLeaders(before: nodes), !better.isEmpty {
        return .wait(.reports(better))
      }
      guard let node = choice.best(of: nodes, for: shard.key.table, isLeaving: elector.isLeaving),
        let process = reporter(on: node)
      else {
        return feeding(from: replicas, alone: alone).map(Verdict.step) ?? .wait(.willingLeader)
      }
      if !alone, let target = betterLeader(than: node) {
        return .step(.feed(node, process: process, target: target))
      }
      guard alone, shard.record.guards.floor != nil, let floor = replicas.compactMap(position).max()
      else { return .step(.grant(node, process: process, alone: alone)) }
      return .step(.regroup(node, process: process, voters: newVoters(under: node), floor: floor))
    }
  }

  /// A node with the writes of a later leader than any that the adopted copies know.
  private var lateHolder: NodeID? {
    guard shard.record.guards.foreignLease != nil, let floor = shard.record.guards.floor,
      let late = elector.upkeep.lateCopies[shard.key], shard.replica(on: late.node) == nil,
      facts(about: late.node).process == late.process,
      (shard.present.compactMap(position) + [floor]).allSatisfy({ $0.epoch < late.epoch })
    else { return nil }
    return late.node
  }

  /// The voters that have answered, and other replicas in place of those that have not. They may
  /// lack writes, so the leader's position becomes the floor of the next failover.
  func newVoters(under leader: NodeID) -> [NodeID] {
    let ready = shard.present.filter { position(of: $0) != nil && $0.node != leader }.map(\.node)
    let voters = shard.voters.map(\.node)
    let ranked = [leader] + ready.filter(voters.contains) + ready.filter { !voters.contains($0) }
    return ranked.prefix(voters.count).sorted()
  }

  /// A replica that has reported for the seal refuses the old leader, so its position is final.
  func position(of replica: ShardReplica) -> ReplicaPosition? {
    placeOfReport(of: replica).flatMap { tracked.reports[$0].report.position }
  }

  /// Such as "a unknown, b at 7:41, c at 7:42".
  var positions: String {
    shard.present.map { replica in
      let role = shard.voters.contains(replica) ? "" : " (no voter)"
      let will = report(of: replica)?.problem == nil ? "" : " (cannot lead)"
      return
        "\(replica.node) \(position(of: replica).map { "at \($0)" } ?? "unknown")\(role)\(will)"
    }.joined(separator: ", ")
  }

  private func candidates(by rule: ShardLeadership.SealRule) -> Candidates {
    let positions = shard.voters.compactMap(position).sorted()
    let majority = shard.voters.count / 2 + 1
    let silent = shard.present.filter { position(of: $0) == nil && loss(of: $0) == nil }.map(\.node)
    let awaited =
      hasLasted(age, ElectorTime.survivors)
      ? [] : silent.filter { facts(about: $0).process != nil }
    let floor = shard.record.guards.floor
    let highest = shard.present.compactMap(position).max()
    let furthest = shard.present.filter { position(of: $0) == highest }
    switch rule {
    case .holders(let holders):
      // The voters of a backup may be out of date, so their majority proves nothing. The furthest
      // of all copies has every acknowledged write.
      let missing = holders.filter(silent.contains)
      guard missing.isEmpty else { return .unknown(.reports(missing)) }
      guard let highest, highest >= floor ?? .zero else { return .unknown(.floor(floor ?? .zero)) }
      return .replicas(furthest, alone: true)
    case .survivor where !awaited.isEmpty && !shard.learners.isEmpty:
      return .unknown(.reports(awaited))
    // After a restore, a learner may be far ahead of all voters.
    case .survivor
    where positions.count < majority || floor != nil || highest?.epoch != positions.last?.epoch:
      // Not safe: an operator has accepted that writes may be lost.
      guard highest != nil, awaited.isEmpty else {
        return .unknown(.reports(awaited.isEmpty ? silent : awaited))
      }
      return .replicas(furthest, alone: true)
    case .majority, .survivor:
      guard positions.count >= majority else {
        let intact = shard.voters.filter(shard.present.contains).map(\.node)
        return .unknown(
          .majority(silent: intact.filter(silent.contains), lost: lostVoters.map(\.node)))
      }
      // An acknowledged write is on a majority, and two majorities share a voter. So a voter that
      // is as far as each voter of some majority has the write, unless a disk has forgotten it
      // unnoticed. The furthest voter has it even then.
      let reachable = shard.voters.filter(mayPassOnEntries).compactMap(position).max()
      var needed = max(positions[majority - 1], reachable ?? .zero)
      // A node without an inventory reports a lost copy as an empty one.
      if shard.voters.contains(where: {
        position(of: $0) == .zero && elector.process(of: $0.node)?.traits.hasInventory != true
      }) {
        guard !shard.voters.contains(where: { awaited.contains($0.node) }) else {
          return .unknown(.reports(awaited))
        }
        needed = positions[positions.count - 1]
      }
      if let floor {
        guard positions.contains(where: { $0 >= floor }) else { return .unknown(.floor(floor)) }
        needed = max(needed, floor)
      }
      return .replicas(
        shard.voters.filter { position(of: $0).map { $0 >= needed } == true }, alone: false)
    }
  }

  /// A leader that has failed is mostly the furthest, by the entries that it could not pass on.
  /// Waiting for those would stop the shard for good.
  private func mayPassOnEntries(_ voter: ShardReplica) -> Bool {
    guard let position = position(of: voter), shard.present.contains(voter),
      reporter(on: voter.node) != nil,
      voter != leader || tracked.wishedLeader == nil
    else { return false }
    return history?.failures[voter.node].map { position.epoch > $0.grant } ?? true
  }

  /// Whether the shard needs no force: the rule of its election holds, or would after a seal.
  var electsSafely: Bool {
    guard !shard.record.guards.isWithheld else { return false }
    guard shard.kind == .granted else { return true }
    guard case .sealed(_, let rule) = shard.record.stage else { return shard.isMajority(answers) }
    guard case .replicas(let replicas, _) = candidates(by: rule == .survivor ? .majority : rule)
    else { return false }
    return replicas.contains(where: answers)
  }

  /// Whether no process can hold a lease for the last grant any more.
  ///
  /// A lease ends a time to live after its request was *sent*, and a leader of the control plane
  /// answers only requests that arrived while it still led. Each case builds on these two facts.
  private func isOldLeaseOver(
    sealedAt epoch: GrantEpoch, _ rule: ShardLeadership.SealRule
  ) -> Bool {
    // That lease was given before the seal: by a replaced group, or for a table that was dropped.
    if let foreign = shard.record.guards.foreignLease { return hasLasted(age, foreign.duration) }
    // After a restore, any node may hold a lease from the old group. That group has stopped before
    // this leader began.
    if case .holders = rule, shard.record.guards.floor == nil {
      return hasLasted(now - elector.start, state.longestLease?.duration ?? .zero)
    }
    // Only hosts get leases, and a node with a replica keeps the record of its host.
    guard let longest = state.host(of: leader.node)?.longestLease.duration else { return true }
    // Each answer since the seal includes the seal, and a host takes that before it extends its
    // lease. So the last lease is from a request that was sent before the seal.
    if hasLasted(age, longest) { return true }
    let node = state.node(leader.node)
    let contact = elector.hosts.nodes[leader.node]
    let current = node?.registration.map { Registration(at: $0.epoch) }
    guard current?.holds(shard.grant) == true else {
      // The grantee was replaced or marked down. It may still run, but gets no new lease. Earlier
      // leaders gave their leases before this one began, and this one knows when its own end.
      return hasLasted(now - elector.start, longest)
        && hasLasted(now - (contact?.leaseEnd(before: current) ?? now), .zero)
    }
    // A node is down and keeps its registration only after a time to live of silence, or after
    // a goodbye, with which the process has given up its leases.
    if node?.isLive == false { return true }
    // The grantee itself says that it has taken the seal, which ends its lease for this shard.
    judging.wake.node = leader.node
    guard let process = contact?.process, process.registration == current else { return false }
    return epoch.isIncluded(in: process.known)
  }

}
