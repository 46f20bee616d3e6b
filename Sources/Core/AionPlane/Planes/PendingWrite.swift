package import AionCatalog
package import AionModel

/// A batch on its way to a log in this process. Every such log prepares its batches here.
///
/// Applying an entry reads no clock and asks nobody, so all that depends on the present must be
/// settled before the batch is logged. Some of that takes other log entries, or other members. This
/// type waits for nothing itself: it names one step at a time, and its caller awaits that step or
/// blocks for it. For example, an addition with a TTL to an overdue counter in an old directory
/// takes the steps `deleteOverdueKeys`, `raiseLevel` and `append`. Most batches take only the last.
package struct PendingWrite: Sendable {
  package enum Step {
    /// Delete the overdue keys that the batch would otherwise see.
    case deleteOverdueKeys(Expirer)
    /// Let the leader of a cluster check the batch.
    case review
    case raiseLevel(FeatureLevel)
    /// The last step.
    case append(checkingLosses: Bool)
  }

  private enum Stage: Comparable { case new, swept, reviewed, atLevel }

  package private(set) var batch: CommandBatch
  private var stage = Stage.new
  private var concernsLosses = false

  package init(_ batch: consuming CommandBatch) { self.batch = batch }

  /// Call it again once the step is done.
  ///
  /// - Throws: Why the batch cannot be logged.
  package mutating func nextStep(on log: some WritableLog) throws(ClusterError) -> Step {
    if stage < .swept {
      stage = .swept
      if let expirer = log.startedExpirer, expirer.mayMeetOverdueKey(batch) {
        return .deleteOverdueKeys(expirer)
      }
    }
    if stage < .reviewed {
      stage = .reviewed
      if batch.concernsTime { batch = log.expirer.timed(batch) }
      if log.needsReview(batch) { return .review }
    }
    if stage < .atLevel {
      stage = .atLevel
      concernsLosses = batch.concernsLosses(isInDoubt: { log.state.mayHaveLostDecision(of: $0) })
      if concernsLosses { batch = batch.hidingKeys(in: log.state, mayRaiseLevel: log.mayHideKeys) }
      if let level = try log.missingLevel(for: batch) { return .raiseLevel(level) }
    }
    try log.complete(&batch)
    return .append(checkingLosses: concernsLosses)
  }
}

/// What a `PendingWrite` asks of its log.
package protocol WritableLog: AnyObject, Sendable {
  var state: ClusterSnapshot { get }
  var expirer: Expirer { get }
  /// Nil as long as the store has had no key that expires.
  var startedExpirer: Expirer? { get }
  /// Whether it may raise its level to `FeatureLevel.hidesKeys` for a large drop.
  var mayHideKeys: Bool { get }

  /// Only a member of a cluster reviews batches.
  func needsReview(_ batch: CommandBatch) -> Bool
  /// The feature level to raise the state to before the batch; nil if there is none.
  func missingLevel(for batch: CommandBatch) throws(ClusterError) -> FeatureLevel?
  /// Adds what only this log knows, such as the name of the program.
  func complete(_ batch: inout CommandBatch) throws(ClusterError)
}

extension WritableLog {
  package var mayHideKeys: Bool { false }

  package func needsReview(_ batch: CommandBatch) -> Bool { false }
  package func missingLevel(for batch: CommandBatch) -> FeatureLevel? { nil }
  package func complete(_ batch: inout CommandBatch) {}

  /// Takes the steps of a batch on a thread that may block.
  package func writeAndWait(
    _ batch: CommandBatch,
    by append: (CommandBatch, _ checkingLosses: Bool) throws(ClusterError) -> Applied
  ) throws(ClusterError) -> Applied {
    var write = PendingWrite(batch)
    while true {
      switch try write.nextStep(on: self) {
      case .deleteOverdueKeys(let expirer):
        try expirer.deleteOverdue(before: write.batch) { deletions throws(ClusterError) in
          _ = try append(deletions, false)
        }
      case .review: preconditionFailure("a member of a cluster has no blocking write")
      case .raiseLevel(let level):
        _ = try append(CommandBatch(.raiseFeatureLevel(to: level)), false)
      case .append(let checkingLosses): return try append(write.batch, checkingLosses)
      }
    }
  }
}
