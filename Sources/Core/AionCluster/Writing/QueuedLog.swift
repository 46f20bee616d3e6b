import AionModel
import AionNode
import AionPlane

/// A log whose batches wait in a queue for the member's thread.
protocol QueuedLog: WritableLog {
  var queue: MemberQueue { get }
  var losses: LossGate { get }
  var unsettled: UnsettledWrites { get }

  /// - Returns: Whether the batch must leave some role a password.
  func review(_ batch: CommandBatch) async throws(ClusterError) -> Bool
}

extension QueuedLog {
  /// Takes the steps of a batch, and returns once it is applied here.
  @inline(__always)
  func takeSteps(of batch: CommandBatch) async throws(ClusterError) -> Applied {
    var write = PendingWrite(batch)
    let step = try write.nextStep(on: self)
    guard case .append(checkingLosses: false) = step else { return try await finish(write, step) }
    return try await queue.propose(write.batch, unsettled: unsettled)
  }

  // Never inlined: every waiting task would hold the memory that it needs.
  @inline(never)
  private func finish(
    _ write: PendingWrite, _ step: PendingWrite.Step
  ) async throws(ClusterError) -> Applied {
    var (write, step) = (write, step)
    var keepsPassword = false
    while true {
      switch step {
      case .deleteOverdueKeys(let expirer): try await expirer.deleteOverdue(before: write.batch)
      case .review: keepsPassword = try await review(write.batch)
      case .raiseLevel(let level):
        let raise = CommandBatch(.raiseFeatureLevel(to: level))
        _ = try await queue.propose(raise, unsettled: unsettled)
      case .append(let checkingLosses) where checkingLosses || keepsPassword:
        return try await losses.propose(
          write.batch, keepingLastPassword: keepsPassword, unsettled: unsettled)
      case .append: return try await queue.propose(write.batch, unsettled: unsettled)
      }
      step = try write.nextStep(on: self)
    }
  }
}
