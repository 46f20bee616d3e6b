import NIOPosix
import Synchronization

/// Work that waits for a thread of a pool, and can be cancelled until it has one.
///
/// `NIOThreadPool` itself ends cancelled work only when a thread gets to it.
final class QueuedWork<Value: Sendable>: Sendable {
  enum Outcome: Sendable {
    case done(Value)
    /// The task was cancelled before a thread began the work.
    case cancelled
    /// The pool shuts down.
    case closing
  }

  private struct State {
    /// nil once it was begun or cancelled.
    var work: (@Sendable () -> Value)?
    var waiting: CheckedContinuation<Outcome, Never>?
  }

  private let state: Mutex<State>

  init(_ work: @escaping @Sendable () -> Value) { state = Mutex(State(work: work)) }

  /// Runs the work once; called once.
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

  /// What the work holds on to is freed at once, though the pool still has its place in the queue.
  private func take() -> State {
    state.withLock { state in
      defer { state = State() }
      return state
    }
  }
}
