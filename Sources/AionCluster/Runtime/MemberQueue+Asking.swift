import AionCatalog
import AionModel
import AionNode

extension SubmissionQueue<Submission<CommandBatch>, Waiter<Applied>, MemberRequest> {
  /// Queues a write for the member, and waits for the outcome.
  ///
  /// - Throws: The error that the member answers; `limitExceeded`, `busy`, `closed`, `cancelled`.
  @inline(__always)
  nonisolated(nonsending) func propose(
    _ submission: Submission<CommandBatch>
  ) async throws(ClusterError) -> Applied {
    try await Waiter<Applied>().wait { waiter throws(ClusterError) in
      try self.propose(submission, from: waiter)
    }
  }

  /// Queues a write for the member. `caller` gets the outcome.
  ///
  /// - Throws: `limitExceeded`, `busy`, `closed`. `caller` gets every other error.
  func propose(
    _ submission: Submission<CommandBatch>, from caller: Waiter<Applied>
  ) throws(ClusterError) {
    try checkLength(of: submission)
    try submit(submission, from: caller)
  }

  /// - Throws: `limitExceeded` if the command batch is too long.
  func checkLength(of submission: Submission<CommandBatch>) throws(ClusterError) {
    let (length, limit) = (submission.encoded.count, Limits.commandBatchLength.bytes)
    guard length <= limit else {
      throw .limitExceeded(.commandBatchLength, asked: length, allowed: limit)
    }
  }

  /// Queues a request for the member, and waits for the answer.
  ///
  /// - Throws: The error that the member answers; `closed`, `cancelled`.
  func ask<Answer: Sendable>(
    _ request: @Sendable (Waiter<Answer>) -> MemberRequest
  ) async throws(ClusterError) -> Answer {
    try await Waiter<Answer>().wait { waiter throws(ClusterError) in
      try self.submit(request(waiter))
    }
  }
}
