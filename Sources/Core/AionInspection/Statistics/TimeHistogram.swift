package import AionModel

/// The number of entries over time, in constant memory: the spans widen with the time they cover.
package struct TimeHistogram: Sendable {
  /// The length of a span in seconds.
  package private(set) var span: Int64 = 1
  private var counts: [Int64: Int] = [:]

  /// The maximum number of spans.
  private static let most = 2_048
  /// Round lengths, in seconds.
  private static let spans: [Int64] = [
    1, 5, 10, 30, 60, 300, 600, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400,
  ]

  package init() {}

  package mutating func add(_ time: WallTime) {
    guard time != .epoch else { return }
    counts[Self.slot(time.nanosecondsSince1970 / 1_000_000_000, span), default: 0] += 1
    if counts.count > Self.most { widen() }
  }

  private mutating func widen() {
    let next = Self.spans.first { $0 > span } ?? span * 2
    counts = Dictionary(
      counts.map { (Self.slot($0.key * span, next), $0.value) }, uniquingKeysWith: +)
    span = next
  }

  private static func slot(_ second: Int64, _ span: Int64) -> Int64 { second / span }

  /// The counts from the first to the last time, in at most `limit` rows, including empty ones.
  package func rows(atMost limit: Int) -> [(start: WallTime, count: Int)] {
    var histogram = self
    while true {
      guard let first = histogram.counts.keys.min(), let last = histogram.counts.keys.max() else {
        return []
      }
      guard last - first >= Int64(limit) else {
        return (first...last).map { slot in
          let start = WallTime(nanosecondsSince1970: slot * histogram.span * 1_000_000_000)
          return (start, histogram.counts[slot] ?? 0)
        }
      }
      histogram.widen()
    }
  }
}
