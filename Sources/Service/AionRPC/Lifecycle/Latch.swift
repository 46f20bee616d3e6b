import Synchronization

/// A value that is set once, and for which any number of tasks can wait. Cancelling one of these
/// tasks does not affect the others.
package final class Latch<Value: Sendable>: Sendable {
  private struct State {
    var value: Value?
    var waiters: [UInt64: AsyncStream<Never>.Continuation] = [:]
    var lastWaiter: UInt64 = 0
  }

  private let state = Mutex(State())

  package init() {}

  /// Nil until the latch is opened.
  package var value: Value? { state.withLock { $0.value } }

  /// Only the first call has an effect.
  package func open(_ value: Value) {
    let waiters = state.withLock { state in
      if state.value == nil { state.value = .some(value) }
      return exchange(&state.waiters, with: [:])
    }
    for waiter in waiters.values { waiter.finish() }
  }

  /// - Returns: nil if the task is cancelled before the latch is opened.
  package func wait() async -> Value? {
    let (opening, waiter) = AsyncStream<Never>.makeStream()
    let number = state.withLock { state -> UInt64? in
      guard state.value == nil else { return nil }
      state.lastWaiter += 1
      state.waiters[state.lastWaiter] = waiter
      return state.lastWaiter
    }
    guard let number else { return value }
    for await _ in opening {}
    state.withLock { $0.waiters[number] = nil }
    return value
  }
}
