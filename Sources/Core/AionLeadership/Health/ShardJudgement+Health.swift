import AionCatalog
import AionModel

/// A replica on a live node that does not do its part.
struct SickReplica {
  enum Kind: String {
    case failed = "has failed"
    case silent = "does not answer"
    case behind = "is behind"
    case restarting = "keeps restarting"
    case opening = "is opening its copy"
    case busy = "is busy"
  }

  let node: NodeID
  var kind: Kind
  let duration: Duration
  /// The time that counts towards its replacement: since its last progress, also under earlier
  /// leaders of the control plane.
  var standstill = Duration.zero

  var isAtWork: Bool { kind == .opening || kind == .busy }

  /// Whether load could explain it.
  var isSlow: Bool { kind == .silent || kind == .behind }
}

extension ShardJudgement {
  var history: LeaderHistory? { elector.troubles.histories[shard.key] }

  /// The last report of the process that has the grant, or feeds under it.
  var granteeReport: TrackedShard.LastReport? {
    guard shard.kind == .granted, shard.record.seal == nil, let last = tracked[leader.node],
      last.report.placing == shard.grant.leaderPlacing, reporter(on: leader.node) != nil
    else { return nil }
    return last
  }

  /// Nil if the leader is not known to be stalled.
  var stall: (reason: String, duration: Duration)? {
    guard !shard.record.isWithoutGrant, let last = granteeReport, let since = last.stalledSince,
      last.report.stall != .unproven
        || history?.believesUnprovenStalls(among: shard.voters.count) != false
    else { return nil }
    let sign = last.report.problem ?? "no majority acknowledges its writes"
    return ("its leader \(leader.node) is stalled: \(sign)", now - since)
  }

  /// The time of a stall that causes no more failovers, because earlier ones were refuted. The
  /// shard may take writes; but if its followers' answers are lost, it looks just the same.
  var doubtedStall: Duration? {
    guard !shard.record.isWithoutGrant, stall == nil else { return nil }
    return granteeReport?.stalledSince.map { now - $0 }
  }

  /// For how long the successor of a stalled leader has not shown that it does better.
  var timeUnconfirmed: Duration {
    shard.record.isWithoutGrant ? .zero : now - (tracked.unconfirmedSince ?? now)
  }

  /// Whether a failover is worth trying for a leader that has been stalled for so long.
  func isFailoverDue(after time: Duration) -> Bool {
    hasLasted(time, history?.patience(among: shard.voters.count) ?? .zero)
      && hasMajority(without: leader.node)
  }

  /// The seal for a leader that runs, and does not work.
  var sickLeader: Verdict? {
    if let stall {
      if isExplainedByWork(stalledFor: stall.duration) { return nil }
      return isFailoverDue(after: stall.duration) ? .seal(.stalled, reason: stall.reason) : nil
    }
    guard !shard.record.isWithoutGrant, let problem = granteeReport?.report.problem else {
      return nil
    }
    return .seal(.engine, reason: "the engine on \(leader.node) does not lead: \(problem)")
  }

  /// Whether the replica would report a position if the shard were sealed.
  func answers(_ replica: ShardReplica) -> Bool {
    shard.present.contains(replica) && !shard.suspects.contains(replica)
      && facts(about: replica.node).process != nil
      && (reporter(on: replica.node) == nil || tracked[replica.node]?.report.position != nil)
  }

  func hasMajority(without node: NodeID) -> Bool {
    shard.isMajority { $0.node != node && answers($0) }
  }

  /// Whether the reports of the seal show that the stalled leader's writes had reached a majority.
  var refutesStall: Bool {
    guard let claimed = history?.unproven else { return false }
    return shard.isMajority { position(of: $0) ?? .zero >= claimed }
  }

  /// One for each node at most, in the order of the placements.
  var sickReplicas: [SickReplica] {
    complaints.map { complaint in
      var sick = complaint
      sick.standstill = sick.duration
      guard sick.kind != .restarting else { return sick }
      sick.standstill = idleTime(
        of: [sick.node], within: sick.duration + timeBeforeElection(of: sick))
      if isBusy(sick.node) { sick.kind = .busy }
      return sick
    }
  }

  /// It counts once this leader could have heard of progress, and not against a new process.
  private func timeBeforeElection(of sick: SickReplica) -> Duration {
    guard sick.duration >= ElectorTime.progress,
      state.hostProcess(of: sick.node)?.isAfter(elector.hosts.firstVersion) == false
    else { return .zero }
    return tracked[sick.kind == .behind ? leader.node : sick.node]?.earlier ?? .zero
  }

  private var complaints: [SickReplica] {
    shard.present.compactMap { replica in
      let node = replica.node
      guard let process = elector.process(of: node) else { return nil }
      if let since = elector.restartLoopStart(of: node) {
        return SickReplica(node: node, kind: .restarting, duration: now - since)
      }
      if let last = tracked[node], last.report.position == nil, last.report.problem != nil,
        reporter(on: node) != nil
      {
        let kind: SickReplica.Kind =
          last.report.isOpening ? .opening : last.report.stall == nil ? .failed : .silent
        return SickReplica(node: node, kind: kind, duration: now - last.since)
      }
      // A node that has just returned is still accused of its absence.
      guard let since = tracked.accused[node], granteeReport != nil,
        now - process.since >= ElectorTime.pause
      else { return nil }
      return SickReplica(node: node, kind: .behind, duration: now - max(since, process.since))
    }
  }

  /// A failed voter that is due for replacement, and that no other node can replace.
  var voterToRebuild: NodeID? {
    guard rules.rebuildsFailedCopies, shard.kind == .granted, !shard.record.isBusy,
      shard.suspects.isEmpty,
      !problems.isEmpty, !state.isMaintenancePaused, stall == nil
    else { return nil }
    return sickReplicas.first { sick in
      sick.kind == .failed && hasLasted(sick.standstill, rules.replaceFailedAfter)
        && shard.replica(on: sick.node).map(shard.voters.contains) == true
        && elector.process(of: sick.node)?.traits.hasInventory == true
        && hasMajority(without: sick.node) && !hasSpareNode
    }?.node
  }

  private var hasSpareNode: Bool {
    let policy = elector.settings.overridden(
      by: state.policy(of: .table(shard.key.table)), in: state)
    return state.nodes().contains { node in
      elector.hasHost(node.id) && !node.isDraining
        && state.host(of: node.id)?.leadership == .granted
        && !shard.voters.contains { $0.node == node.id }
        && policy.requiredAttributes.allSatisfy { policy.satisfies($0, on: node.id) }
    }
  }
}
