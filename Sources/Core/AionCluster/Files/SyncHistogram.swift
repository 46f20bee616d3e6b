package import AionModel
import Synchronization

/// The durations of file syncs, for metrics.
@_documentation(visibility: internal)
public final class SyncHistogram: Sendable {
  /// Upper bounds of the buckets; one more bucket holds longer syncs.
  public static let bounds: [Duration] = LatencyCounts.bounds

  private let state = Mutex(LatencyCounts())

  public init() {}

  func add(_ duration: Duration) { state.withLock { $0.add(duration) } }

  package var latencies: LatencyCounts { state.withLock { $0 } }

  /// Syncs in each bucket, not cumulative, and their total duration.
  public var contents: (counts: [UInt64], total: Duration) {
    state.withLock { ($0.counts, $0.total) }
  }
}
