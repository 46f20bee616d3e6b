package import AionHistory
import AionModel
import Synchronization

/// Records the requests and answers of clients, in the order in which they happened.
package final class Recorder: Sendable {
  private struct State {
    var events: [HistoryEvent] = []
    /// When writes were acknowledged, ascending.
    var acknowledged: [Duration] = []
    /// Errors of operations with an unknown outcome, and their counts.
    var complaints: [String: Int] = [:]
    var isClosed = false
  }

  private let start = ContinuousClock.now

  /// The time since the recording began.
  package var now: Duration { start.duration(to: .now) }

  private let state = Mutex(State())

  private let timeout: Duration

  /// - Parameter timeout: How long to wait for acknowledged writes.
  package init(timeout: Duration = .seconds(60)) { self.timeout = timeout }

  func record(
    _ client: Int, _ step: HistoryEvent.Step, _ operation: String, of key: String,
    at index: LogIndex? = nil
  ) {
    state.withLock { state in
      // The time is taken under the lock, so that it never falls.
      let elapsed = now
      state.events.append(
        HistoryEvent(
          client: HistoryClient(UInt64(client)), step: step, operation: operation,
          key: HistoryKey(kind: "register", name: key),
          time: HistoryTime(UInt64(elapsed.wholeNanoseconds)),
          index: index))
      if operation == "write", case .ok = step { state.acknowledged.append(elapsed) }
    }
  }

  /// Records an operation with an unknown outcome.
  func record(
    _ client: Int, unknown operation: String, of key: String, because error: ClusterError
  ) {
    record(client, .info, operation, of: key)
    state.withLock { $0.complaints["\(operation): \(error.message)", default: 0] += 1 }
  }

  package var complaints: [String: Int] { state.withLock { $0.complaints } }

  /// Has the clients start no further operations.
  package func close() { state.withLock { $0.isClosed = true } }

  package var isClosed: Bool { state.withLock { $0.isClosed } }

  package var events: [HistoryEvent] { state.withLock { $0.events } }

  /// The number of acknowledged writes.
  package var acknowledged: Int { state.withLock { $0.acknowledged.count } }

  /// Waits until `count` more writes are acknowledged.
  package func wait(forWrites count: Int) async throws(RigFailure) {
    let goal = acknowledged + count
    let deadline = ContinuousClock.now + timeout
    while acknowledged < goal {
      guard ContinuousClock.now < deadline, !Task.isCancelled else {
        throw .impatient("\(count) writes", seen: "\(goal - acknowledged) are missing")
      }
      try? await Task.sleep(for: .milliseconds(10))
    }
  }

  /// The pauses between acknowledged writes, longest first.
  package var silences: [Duration] {
    let moments = state.withLock { $0.acknowledged }
    return zip(moments, moments.dropFirst()).map { $1 - $0 }.sorted(by: >)
  }

  /// The longest pause between acknowledged writes that overlaps a range.
  func longestSilence(in range: Range<Duration>) -> Duration {
    let moments = state.withLock { $0.acknowledged }
    let inside = moments.partitioningIndex { $0 >= range.lowerBound }
    let outside = moments.partitioningIndex { $0 >= range.upperBound }
    let from = max(0, inside - 1)
    let through = min(moments.count, outside + 1)
    let near = moments[from..<through]
    return zip(near, near.dropFirst()).map { $1 - $0 }.max() ?? .zero
  }
}

extension [Duration] {
  /// The first index at which `holds` is true, in an array that is partitioned by it.
  fileprivate func partitioningIndex(where holds: (Duration) -> Bool) -> Int {
    var range = indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      range = holds(self[middle]) ? range.lowerBound..<middle : middle + 1..<range.upperBound
    }
    return range.lowerBound
  }
}
