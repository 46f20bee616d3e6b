/// A histogram of durations, for metrics.
package struct LatencyCounts: Sendable {
  /// Upper bounds of the buckets; one more bucket holds the longer ones.
  package static let bounds: [Duration] = [
    .microseconds(100), .microseconds(250), .microseconds(500), .milliseconds(1),
    .milliseconds(2), .milliseconds(5), .milliseconds(10), .milliseconds(25), .milliseconds(50),
    .milliseconds(100), .milliseconds(250), .milliseconds(500), .seconds(1), .seconds(2),
    .seconds(5),
  ]

  /// Not cumulative.
  package private(set) var counts = [UInt64](repeating: 0, count: bounds.count + 1)
  package private(set) var total = Duration.zero

  package init() {}

  package mutating func add(_ duration: Duration) {
    counts[Self.bounds.firstIndex { duration <= $0 } ?? Self.bounds.count] += 1
    total += duration
  }
}
