import AionModel
import AionNode
import AionPlane

extension SubmissionQueue<Submission<CommandBatch>, Waiter<Applied>, MemberRequest> {
  /// Queues a write for the member, and waits for the outcome.
  ///
  /// - Parameter unsettled: Has the write from the cancellation of its task until its outcome.
  /// - Throws: The error that the member answers; `limitExceeded`, `busy`, `closed`, `cancelled`.
  @inline(__always)
  nonisolated(nonsending) func propose(
    _ batch: CommandBatch, unsettled: UnsettledWrites
  ) async throws(ClusterError) -> Applied {
    let (caller, encoded) = try begin(batch)
    // So this task frees the bytes, and its next write gets the same memory.
    defer { extendLifetime(encoded) }
    do throws(ClusterError) { return try await caller.wait() } catch {
      if error == .cancelled, let ticket = unsettled.add(batch) {
        caller.whenAnswered { unsettled.remove(ticket) }
      }
      throw error
    }
  }

  // Never inlined: every waiting task would hold the memory that it needs.
  @inline(never)
  private func begin(
    _ batch: CommandBatch
  ) throws(ClusterError) -> (Waiter<Applied>, [UInt8]) {
    if Task.isCancelled { throw .cancelled }
    let submission = Submission(batch)
    let caller = Waiter<Applied>()
    try propose(submission, from: caller)
    return (caller, submission.encoded)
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
    _ request: (Waiter<Answer>) -> MemberRequest
  ) async throws(ClusterError) -> Answer {
    if Task.isCancelled { throw .cancelled }
    let waiter = Waiter<Answer>()
    try submit(request(waiter))
    return try await waiter.wait()
  }

  /// Queues a read, which `caller` may make once the index of the answer is applied.
  ///
  /// - Throws: `busy` if so many requests wait already; `closed`.
  func confirmRead(for caller: Waiter<LogIndex>, within limit: Int) throws(ClusterError) {
    guard !offer(.read(caller), within: limit) else { return }
    throw isClosed ? .closed : .busy(.queueFull(limit: limit))
  }

  /// Runs `body` on the member's thread. Nil if the member is closed, or the task is cancelled.
  func useDirectory<Answer: Sendable>(
    _ body: @escaping @Sendable (MemberDirectory) -> Answer
  ) async -> Answer? {
    try? await ask { (caller: Waiter<Answer>) in
      .useDirectory { caller.resume(.success(body($0))) }
    }
  }
}
