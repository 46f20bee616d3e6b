public import AionModel

extension LivenessTable {
  /// The learners that are caught up. A learner is caught up if it has reached the position in the
  /// last report of its shard's leader that came before its own report.
  ///
  /// Reports count only while their nodes are watched and live, so the leader's report is never
  /// older than its time to live. If the leader reports nothing, or position zero, its learners are
  /// not caught up: an empty learner has reached zero, too. The leader's report must be the earlier
  /// one. Otherwise a learner that follows closely, but reports shortly before its leader, would
  /// always be behind.
  public func caughtUpLearners(among shards: [ShardDescriptor]) -> Set<ReplicaCatchupKey> {
    var keys: Set<ReplicaCatchupKey> = []
    for shard in shards {
      guard let leader = shard.leader, let target = reports(of: leader.node) else { continue }
      for placement in shard.placements where placement.role == .learner {
        guard let own = reports(of: placement.node)?.newest,
          let reached = own.progress.position(in: shard.key),
          let asked = target.report(by: own.time)?.progress.position(in: shard.key),
          !asked.isZero, reached.hasReached(asked)
        else { continue }
        keys.insert(ReplicaCatchupKey(shard: shard.key, node: placement.node))
      }
    }
    return keys
  }

  /// The last position that a node reported for the log that all its shards share.
  public func applied(of node: NodeID) -> ApplyPosition? {
    reports(of: node)?.newest?.progress.applied
  }
}

extension ShardPosition {
  fileprivate var isZero: Bool {
    self == .inOwnLog(ApplyPosition(0)) || self == .inCommonLog(ApplyPosition(0))
  }
}

/// The last two progress reports of a node.
struct ReportPair: Sendable {
  struct Report: Sendable {
    var progress: NodeProgress
    var time: LivenessTable.Instant
  }

  private(set) var newest: Report?
  private var earlier: Report?

  mutating func add(_ progress: NodeProgress, at time: LivenessTable.Instant) {
    if let newest, newest.time > time { return }
    earlier = newest
    newest = Report(progress: progress, time: time)
  }

  /// The newest report at or before `time`.
  func report(by time: LivenessTable.Instant) -> Report? {
    if let newest, newest.time <= time { return newest }
    return earlier.flatMap { $0.time <= time ? $0 : nil }
  }
}
