import Dispatch
import Synchronization

/// A thread that blocks until it gets a value.
final class BlockedThread<Value: Sendable>: Sendable {
  private let value = Mutex<Value?>(nil)
  private let arrival = DispatchSemaphore(value: 0)

  func wake(with value: Value) {
    self.value.withLock { $0 = value }
    arrival.signal()
  }

  func wait() -> Value {
    while true {
      arrival.wait()
      if let value = value.withLock({ $0.take() }) { return value }
    }
  }
}
