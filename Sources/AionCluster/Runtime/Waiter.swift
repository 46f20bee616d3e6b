package import AionModel
import Synchronization

/// A caller that waits for an answer from the member's thread: a task, a blocked thread, or a
/// callback.
///
/// It is answered exactly once: by the member's thread, or by the cancellation of its task. Another
/// answer has no effect.
package final class Waiter<Value: Sendable>: Sendable {
  package typealias Answer = Result<Value, ClusterError>

  // Unsafe, because a checked continuation costs an allocation for every write, and because
  // `isAnswered` already prevents a second resume.
  //
  // Two fields and not an enum: answering then moves one reference, and not the whole answer.
  private struct State {
    var continuation: UnsafeContinuation<Answer, Never>?
    var done: (@Sendable (Answer) -> Void)?
    /// The answer, when it came before the wait began.
    var early: Answer?
    var isAnswered = false
  }

  private typealias Receivers = (UnsafeContinuation<Answer, Never>?, (@Sendable (Answer) -> Void)?)

  private let state = Mutex(State())

  package init() {}

  /// A callback. It runs on the thread that answers.
  package init(_ done: @escaping @Sendable (Answer) -> Void) {
    state.withLock { $0.done = done }
  }

  /// Waits for the answer.
  ///
  /// - Parameter submit: Queues the waiter to be answered; runs once the wait has begun.
  /// - Throws: The error in the answer, the error of `submit`, or `cancelled`.
  package nonisolated(nonsending) func wait(
    submit: @Sendable (Waiter) throws(ClusterError) -> Void
  ) async throws(ClusterError) -> Value {
    let answer = await withTaskCancellationHandler {
      await withUnsafeContinuation { continuation in
        guard begin(continuation) else { return }
        do throws(ClusterError) { try submit(self) } catch { resume(.failure(error)) }
      }
    } onCancel: {
      resume(.failure(.cancelled))
    }
    return try answer.get()
  }

  /// Blocks the calling thread until the answer is there. Use `wait` in a task.
  package func block() throws(ClusterError) -> Value {
    if let early = state.withLock({ $0.early }) { return try early.get() }
    let thread = BlockedThread<Answer>()
    let early = state.withLock { state -> Answer? in
      if state.early == nil { state.done = { thread.wake(with: $0) } }
      return state.early
    }
    return try (early ?? thread.wait()).get()
  }

  /// Answers the caller.
  package func resume(_ answer: Answer) {
    let (continuation, done) = state.withLock { state -> Receivers in
      if state.isAnswered { return (nil, nil) }
      state.isAnswered = true
      if state.continuation == nil, state.done == nil { state.early = answer }
      return (state.continuation.take(), state.done.take())
    }
    continuation?.resume(returning: answer)
    done?(answer)
  }

  /// Whether it is answered, also by cancellation.
  package var isAnswered: Bool { state.withLock { $0.isAnswered } }

  /// - Returns: false when the caller was cancelled before it began to wait.
  private func begin(_ continuation: UnsafeContinuation<Answer, Never>) -> Bool {
    let early = state.withLock { state -> Answer? in
      guard let early = state.early else {
        state.continuation = continuation
        return nil
      }
      return early
    }
    guard let early else { return true }
    continuation.resume(returning: early)
    return false
  }
}
