package import AionModel
import Synchronization

/// A caller that waits for an answer from the member's thread: a task, a blocked thread, or a
/// callback.
///
/// It is answered exactly once, and another answer has no effect. A task that is cancelled stops
/// waiting, and can leave the answer to a callback (`whenAnswered`).
package final class Waiter<Value: Sendable>: Sendable {
  package typealias Answer = Result<Value, ClusterError>

  // Each case is one or two references. With an answer in it, its layout would depend on `Value`,
  // and be looked up at run time.
  private enum State {
    case idle
    // Unsafe, because a checked continuation costs an allocation for every write, and because
    // `answered` already prevents a second resume.
    case suspended(UnsafeContinuation<Answer, Never>)
    case callback(@Sendable (Answer) -> Void)
    /// The task has stopped waiting, or will not begin to.
    case cancelled
    /// The answer came before the wait began.
    indirect case early(Answer)
    case answered
  }

  // After `init`, accessed only under `lock`. Freeing a `Mutex<State>` would look up its type.
  private nonisolated(unsafe) var state = State.idle
  private let lock = Mutex(())

  package init() {}

  /// A callback. It runs on the thread that answers.
  package init(_ done: @escaping @Sendable (Answer) -> Void) {
    state = .callback(done)
  }

  /// Waits for the answer, unless it is there already.
  ///
  /// - Throws: The error in the answer, or `cancelled`.
  @inline(__always)
  package nonisolated(nonsending) func wait() async throws(ClusterError) -> Value {
    let answer = await withTaskCancellationHandler {
      await withUnsafeContinuation { suspend($0) }
    } onCancel: {
      cancel()
    }
    return try answer.get()
  }

  private func cancel() {
    let before = lock.withLock { _ in
      let before = state
      switch before {
      case .idle, .suspended: state = .cancelled
      case .callback, .cancelled, .early, .answered: break
      }
      return before
    }
    if case .suspended(let task) = before { task.resume(returning: .failure(.cancelled)) }
  }

  /// After `wait` has thrown `cancelled`: calls `done` once the member has answered.
  package func whenAnswered(_ done: @escaping @Sendable () -> Void) {
    if begin(.callback { _ in done() }) != nil { done() }
  }

  // Never inlined: every waiting task would hold the memory that it needs.
  @inline(never)
  private func suspend(_ task: UnsafeContinuation<Answer, Never>) {
    if let early = begin(.suspended(task)) { task.resume(returning: early) }
  }

  /// Blocks the calling thread until the answer is there. Use `wait` in a task.
  package func block() throws(ClusterError) -> Value {
    if case .early(let answer) = lock.withLock({ _ in state }) { return try answer.get() }
    let thread = BlockedThread<Answer>()
    return try (begin(.callback { thread.wake(with: $0) }) ?? thread.wait()).get()
  }

  /// Answers the caller.
  package func resume(_ answer: Answer) {
    let waiting = lock.withLock { _ in
      let before = state
      switch before {
      case .idle, .cancelled: state = .early(answer)
      case .suspended, .callback: state = .answered
      case .early, .answered: break
      }
      return before
    }
    switch waiting {
    case .suspended(let continuation): continuation.resume(returning: answer)
    case .callback(let done): done(answer)
    case .idle, .cancelled, .early, .answered: break
    }
  }

  /// Hands over the task that waits, if there is one. The caller must resume it.
  func takeTask() -> UnsafeContinuation<Answer, Never>? {
    lock.withLock { _ in
      guard case .suspended(let continuation) = state else { return nil }
      state = .answered
      return continuation
    }
  }

  /// Whether it is answered, also by cancellation.
  package var isAnswered: Bool {
    switch lock.withLock({ _ in state }) {
    case .idle, .suspended, .callback: false
    case .cancelled, .early, .answered: true
    }
  }

  /// Begins to wait, unless the answer is there already.
  ///
  /// - Returns: That answer, such as the cancellation of the caller.
  private func begin(_ waiting: State) -> Answer? {
    lock.withLock { _ in
      if case .early(let answer) = state { return answer }
      if case (.cancelled, .suspended) = (state, waiting) { return .failure(.cancelled) }
      state = waiting
      return nil
    }
  }
}
