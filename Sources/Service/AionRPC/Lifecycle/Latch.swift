import Synchronization

/// A value that is set once, and for which any number of tasks can wait. Cancelling one of these
/// tasks does not affect the others.
package final class Latch<Value: Sendable>: Sendable {
  private struct State {
    var value: Value?
    var waiters: [UInt64: @Sendable () -> Void] = [:]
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
    for waiter in waiters.values { waiter() }
  }

  /// - Returns: nil if the task is cancelled before the latch is opened.
  package func wait() async -> Value? {
    let (opening, waiter) = AsyncStream<Never>.makeStream()
    let number = notify { waiter.finish() }
    for await _ in opening {}
    forget(number)
    return value
  }

  /// Calls `waiter` when the latch is opened, or at once if it is open.
  ///
  /// - Returns: The number for `forget`.
  package func notify(_ waiter: @escaping @Sendable () -> Void) -> UInt64 {
    let (number, isOpen) = state.withLock { state in
      state.lastWaiter += 1
      if state.value == nil { state.waiters[state.lastWaiter] = waiter }
      return (state.lastWaiter, state.value != nil)
    }
    if isOpen { waiter() }
    return number
  }

  package func forget(_ number: UInt64) {
    _ = state.withLock { $0.waiters.removeValue(forKey: number) }
  }
}
