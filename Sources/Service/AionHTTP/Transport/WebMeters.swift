package import AionRPC
import Synchronization

/// The counts of one `WebServer`, for metrics.
package final class WebMeters: Sendable {
  /// Connections that were closed to make room for others.
  package let evictions = Meter()
  private let openCount = Atomic(0)
  /// These two begin at zero, because a rate misses the first increase of a series that is new.
  private let answerCounts = Mutex<[Int: UInt64]>([200: 0, 401: 0])

  package var connections: Int { openCount.load(ordering: .relaxed) }

  /// The number of answers with each status, by ascending status.
  package var answers: [(status: Int, count: UInt64)] {
    answerCounts.withLock { $0 }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  func note(connections: Int) { openCount.store(connections, ordering: .relaxed) }
  func countAnswer(status: Int) { answerCounts.withLock { $0[status, default: 0] += 1 } }
}
