import NIOPosix
import Synchronization

/// Work that can be cancelled while it waits for a thread of a pool.
///
/// `NIOThreadPool` notices a cancellation only when a thread reaches the work.
final class QueuedWork<Value: Sendable>: Sendable {
  enum Outcome: Sendable {
    case done(Value)
    /// The task was cancelled before a thread began the work.
    case cancelled
    /// The pool is shutting down.
    case closing
  }

  private struct State {
    /// nil once the work has begun or been cancelled.
    var work: (@Sendable () -> Value)?
    var waiting: CheckedContinuation<Outcome, Never>?
  }

  private let state: Mutex<State>

  init(_ work: @escaping @Sendable () -> Value) { state = Mutex(State(work: work)) }

  /// Must be called only once.
  func run(on threads: NIOThreadPool) async -> Outcome {
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let isCancelled = state.withLock { state in
          if state.work != nil { state.waiting = continuation }
          return state.work == nil
        }
        if isCancelled { return continuation.resume(returning: .cancelled) }
        threads.submit { self.begin(isActive: $0 == .active) }
      }
    } onCancel: {
      take().waiting?.resume(returning: .cancelled)
    }
  }

  private func begin(isActive: Bool) {
    let taken = take()
    guard let work = taken.work, let waiting = taken.waiting else { return }
    waiting.resume(returning: isActive ? .done(work()) : .closing)
  }

  /// Releases the work's captures at once, although its item remains in the pool's queue.
  private func take() -> State {
    state.withLock { state in
      defer { state = State() }
      return state
    }
  }
}
