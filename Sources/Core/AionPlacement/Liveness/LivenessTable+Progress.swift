import AionCatalog
package import AionModel

extension LivenessTable {
  /// The learners that are caught up. A learner is caught up if it has reached the position in the
  /// last report of its shard's leader that came before its own report, or in a later one.
  ///
  /// Reports count only while their nodes are watched and live, so the leader's report is never
  /// older than its time to live. If the leader reports nothing, or position zero, or has fallen
  /// back, its learners are not caught up: an empty learner has reached zero, too. An earlier
  /// report of the leader is enough. Otherwise a learner that follows closely, but reports shortly
  /// before its leader, would always be behind. If `heard` is given the catalog, only a report that
  /// arrived after the learner's placement counts.
  package func caughtUpLearners(among shards: [ShardDescriptor]) -> Set<ReplicaCatchupKey> {
    var keys: Set<ReplicaCatchupKey> = []
    for shard in shards {
      for learner in shard.placements where learner.role == .learner && isCaughtUp(learner, shard) {
        keys.insert(ReplicaCatchupKey(shard: shard.key, node: learner.node))
      }
    }
    return keys
  }

  /// The last position that a node reported for the log that all its shards share.
  package func applied(of node: NodeID) -> ApplyPosition? {
    currentReports(of: node)?.newest?.progress.applied
  }

  func isCaughtUp(_ learner: ShardPlacement, _ shard: ShardDescriptor) -> Bool {
    guard let leader = measure(of: shard), let reports = currentReports(of: learner.node),
      let own = reports.newest, let reached = own.progress.position(in: shard.key),
      own.epoch ?? learner.leaseEpoch >= learner.leaseEpoch
    else { return false }
    let earlier = reports.isSuspect(in: shard.key) ? nil : leader.report(by: own.time)
    return [leader.newest, earlier].contains { report in
      guard let asked = report?.progress.position(in: shard.key) else { return false }
      return !asked.isZero && reached.hasReached(asked)
    }
  }

  /// The reports of the shard's leader, if learners can be measured by them.
  func measure(of shard: ShardDescriptor) -> NodeReports? {
    guard let leader = shard.leader, let reports = currentReports(of: leader.node),
      reports.newest?.progress.position(in: shard.key)?.isZero == false,
      !reports.isSuspect(in: shard.key)
    else { return nil }
    return reports
  }
}

// MARK: - Suspicion

extension LivenessTable {
  /// Ends the suspicion of a node in the logs in which it has caught up again.
  ///
  /// - Returns: Whether there was such a log.
  mutating func review(_ node: NodeID, in state: ClusterSnapshot) -> Bool {
    var hasCaughtUp = false
    reports[node]?.fallenFrom.forEachPosition { log, _ in
      guard isLevel(node, in: log, with: holders(of: log, in: state)) else { return }
      reports[node]?.trust(log)
      hasCaughtUp = true
    }
    return hasCaughtUp
  }

  private typealias Holder = (node: NodeID, counts: ReplicaCounts)

  private func holders(of log: ReplicatedLog, in state: ClusterSnapshot) -> [Holder] {
    guard case .own(let shard) = log else {
      return state.replicaCounts().filter { reports[$0.node]?.newest?.progress.applied != nil }
    }
    return (state.shard(shard)?.placements ?? []).map { placement in
      var counts = ReplicaCounts()
      counts.count(placement.role, by: 1)
      return (placement.node, counts)
    }
  }

  /// Whether the node has reached the trusted leaders of a log. If all voters have fallen back, as
  /// after a power cut, there is no such leader, and the one that is furthest is trusted.
  private func isLevel(_ node: NodeID, in log: ReplicatedLog, with holders: [Holder]) -> Bool {
    func position(_ node: NodeID) -> ApplyPosition? {
      currentReports(of: node)?.newest?.progress[log].flatMap { $0.rawValue > 0 ? $0 : nil }
    }
    func isSuspect(_ holder: Holder) -> Bool { reports[holder.node]?.fallenFrom[log] != nil }
    guard let own = position(node) else { return false }
    func isReached(_ holder: Holder) -> Bool { position(holder.node).map { $0 <= own } ?? false }
    let leaders = holders.filter { $0.counts.leaders > 0 }
    if !leaders.isEmpty, leaders.allSatisfy({ !isSuspect($0) && isReached($0) }) { return true }
    return holders.allSatisfy { holder in
      holder.counts.voters > 0
        ? isSuspect(holder) && isReached(holder) : position(holder.node) ?? own <= own
    }
  }
}

extension ShardPosition {
  var isZero: Bool {
    self == .inOwnLog(ApplyPosition(0)) || self == .inCommonLog(ApplyPosition(0))
  }
}
