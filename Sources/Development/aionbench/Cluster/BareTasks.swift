import Foundation
import Synchronization

/// Clients of the bare generator that are tasks. A task only hands its next call to the generator's
/// thread, and is suspended until the answer. Every client with `async` calls does at least that.
final class BareTasks: Sendable {
  /// A suspended task.
  struct Call {
    let connection: Int
    /// The time of the task's last answer.
    let begun: ContinuousClock.Instant
    /// Gets the time of the answer, or nil if the task is to end.
    let task: UnsafeContinuation<ContinuousClock.Instant?, Never>
  }

  private struct State {
    var calls: [Call] = []
    var isThreadAsleep = false
    var isEnded = false
  }

  /// The end of a pipe that becomes readable when a task wakes the thread.
  let wakeUp: Int32
  private let waking: Int32
  private let state = Mutex(State())

  init() throws {
    var ends: [Int32] = [0, 0]
    guard pipe(&ends) == 0 else {
      throw BenchmarkFailure("the system makes no pipe: \(String(cString: strerror(errno)))")
    }
    (wakeUp, waking) = (ends[0], ends[1])
  }

  deinit {
    close(wakeUp)
    close(waking)
  }

  /// Starts a task that makes calls over a connection, one after the other.
  func start(on connection: Int) {
    Task {
      var answered: ContinuousClock.Instant? = .now
      while let begun = answered {
        answered = await withUnsafeContinuation {
          add(Call(connection: connection, begun: begun, task: $0))
        }
      }
    }
  }

  private func add(_ call: Call) {
    let (isEnded, mustWake) = state.withLock { state in
      if state.isEnded { return (true, false) }
      state.calls.append(call)
      defer { state.isThreadAsleep = false }
      return (false, state.isThreadAsleep)
    }
    if isEnded { call.task.resume(returning: nil) }
    if mustWake { _ = write(waking, [0 as UInt8], 1) }
  }

  /// The calls that were made since the last time.
  func takeCalls() -> [Call] {
    state.withLock { state in
      defer { state.calls = [] }
      return state.calls
    }
  }

  /// The sockets that have something to read. Waits for one, unless there are calls.
  func sleep(in readiness: inout Readiness) -> [Int] {
    let isIdle = state.withLock { state in
      state.isThreadAsleep = state.calls.isEmpty
      return state.isThreadAsleep
    }
    let ready = readiness.wait(milliseconds: isIdle ? 100 : 0)
    let isWoken = state.withLock { state in
      defer { state.isThreadAsleep = false }
      return isIdle && !state.isThreadAsleep
    }
    var byte: UInt8 = 0
    if isWoken { _ = read(wakeUp, &byte, 1) }
    return ready
  }

  /// Ends all tasks.
  ///
  /// - Parameter waiting: The calls that were taken and are not answered.
  func end(_ waiting: some Sequence<Call>) {
    state.withLock { $0.isEnded = true }
    for call in takeCalls() + waiting { call.task.resume(returning: nil) }
  }
}
