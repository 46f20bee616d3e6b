import AionCatalog
import AionLeadership
import AionModel

/// The learners of all shards, as one leader of the control plane has seen them. Times are those of
/// `ClusterWatch.time`.
struct LearnerTable: Sendable {
  struct Learner: Sendable {
    /// When its node last reported, or else when it was first seen.
    var reported: Duration
    /// For how long its reports have shown no progress.
    var stalled = Duration.zero
    /// The part of that time since it last had no leader to catch up with.
    var failing = Duration.zero
    /// The highest one that it has reported.
    var position: ShardPosition?
    var isStaged = false
    /// The node whose disk or load it was staged to relieve.
    var relieves: NodeID?
    /// The epoch of its placement when it was found caught up; nil while it is not.
    var caughtUpAt: PlacementEpoch?
  }

  private(set) var byNode: [NodeID: [ShardKey: Learner]] = [:]
  /// The nodes on which a learner of the shard was given up, since its voters last changed.
  private(set) var failed: [ShardKey: [NodeID]] = [:]
  /// The learners of hosted shards that are caught up.
  private(set) var hosted: Set<ReplicaCatchupKey> = []

  /// The shards that have learners, in the order of their keys.
  func shards(in state: ClusterSnapshot) -> [ShardDescriptor] {
    Set(byNode.values.flatMap(\.keys)).sorted().compactMap { state.shard($0) }
  }

  /// Follows a change of a shard. A descriptor is nil if there is no such shard.
  mutating func note(from old: ShardDescriptor?, to new: ShardDescriptor?, at time: Duration) {
    if let old {
      for learner in old.learners where new?.placement(on: learner.node)?.role != .learner {
        byNode[learner.node]?[old.key] = nil
        if byNode[learner.node]?.isEmpty == true { byNode[learner.node] = nil }
      }
      if failed[old.key] != nil, old.voters.map(\.node) != new?.voters.map(\.node) {
        failed[old.key] = nil
      }
    }
    guard let new else { return }
    for learner in new.learners where byNode[learner.node]?[new.key] == nil {
      byNode[learner.node, default: [:]][new.key] = Learner(reported: time)
    }
  }

  mutating func noteStaged(_ learner: ReplicaCatchupKey, relieving node: NodeID?) {
    byNode[learner.node]?[learner.shard]?.relieves = node
    byNode[learner.node]?[learner.shard]?.isStaged = true
  }

  mutating func noteFailed(_ learner: ReplicaCatchupKey) {
    failed[learner.shard] = (failed[learner.shard] ?? []).suffix(15) + [learner.node]
  }

  /// Follows a report of a node.
  ///
  /// - Returns: The shards whose learner on this node has just caught up.
  mutating func noteReport(
    of node: NodeID, in table: LivenessTable, _ state: ClusterSnapshot, at time: Duration
  ) -> [ShardDescriptor] {
    var caughtUp: [ShardDescriptor] = []
    guard let report = table.currentReports(of: node)?.newest else { return [] }
    for (key, before) in byNode[node] ?? [:] {
      guard let shard = state.shard(key), let placement = shard.placement(on: node),
        state.leadership(of: key.table) == .recorded
      else { continue }
      var learner = before
      // The time for which the node was down does not count.
      let elapsed = max(.zero, min(time - before.reported, report.registration.timeToLive.duration))
      let position = report.progress.position(in: key)
      let hasAdvanced = position?.isBeyond(before.position) == true
      learner.reported = time
      if hasAdvanced { learner.position = position }
      learner.caughtUpAt = table.isCaughtUp(placement, shard) ? placement.leaseEpoch : nil
      let isWell = hasAdvanced || learner.caughtUpAt != nil
      learner.stalled = isWell ? .zero : before.stalled + elapsed
      learner.failing = isWell || table.measure(of: shard) == nil ? .zero : before.failing + elapsed
      if learner.caughtUpAt != nil, learner.caughtUpAt != before.caughtUpAt {
        caughtUp.append(shard)
      }
      byNode[node]?[key] = learner
    }
    return caughtUp
  }

  /// Follows the learners of hosted shards.
  ///
  /// - Returns: Whether one has just caught up.
  mutating func note(
    _ hosted: [HostedLearner], in state: ClusterSnapshot, at time: Duration
  ) -> Bool {
    var hasCaughtUp = false
    self.hosted = []
    for each in hosted {
      // The review may be older than the learner.
      guard var learner = byNode[each.node]?[each.shard], learner.reported <= time else { continue }
      let position = ShardPosition.inOwnLog(ApplyPosition(each.offset))
      let isWell = each.isCaughtUp || each.isBusy || position.isBeyond(learner.position)
      learner.stalled = isWell ? .zero : learner.stalled + min(time - learner.reported, .seconds(1))
      learner.failing = learner.stalled
      learner.reported = time
      learner.position = position
      if each.isCaughtUp {
        self.hosted.insert(ReplicaCatchupKey(shard: each.shard, node: each.node))
        hasCaughtUp = hasCaughtUp || learner.caughtUpAt == nil
        learner.caughtUpAt = state.placementEpoch
      }
      byNode[each.node]?[each.shard] = learner
    }
    return hasCaughtUp
  }
}

extension ShardPosition {
  fileprivate func isBeyond(_ other: ShardPosition?) -> Bool {
    other.map { !$0.hasReached(self) } ?? !isZero
  }
}
