package import AionModel
import Synchronization

/// The durations of file syncs, for metrics.
package final class SyncHistogram: Sendable {
  /// Upper bounds of the buckets; one more bucket holds longer syncs.
  package static let bounds: [Duration] = LatencyCounts.bounds

  private let state = Mutex(LatencyCounts())

  package init() {}

  func add(_ duration: Duration) { state.withLock { $0.add(duration) } }

  package var latencies: LatencyCounts { state.withLock { $0 } }

  /// Syncs in each bucket, not cumulative, and their total duration.
  package var contents: (counts: [UInt64], total: Duration) {
    state.withLock { ($0.counts, $0.total) }
  }
}
