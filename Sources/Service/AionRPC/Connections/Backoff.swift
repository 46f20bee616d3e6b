import AionModel
import NIOCore

/// How long to wait before trying to connect again: longer with each failure, and never exactly as
/// long as another process waits, so that a restarted server is not overloaded.
package struct Backoff: Sendable {
  private let pauses: ClosedRange<Duration>
  private var failures = 0
  private var generator: SplitMix64

  /// - Parameter pauses: The longest pause after the first failure, and the longest one after any
  ///   number of failures.
  package init(seed: UInt64, within pauses: ClosedRange<Duration>) {
    self.pauses = pauses
    generator = SplitMix64(seed: seed)
  }

  package mutating func succeeded() { failures = 0 }

  /// A random time between half and all of the limit for the number of failures so far.
  package mutating func next() -> Duration {
    let most = TimeAmount(min(pauses.lowerBound * (1 << min(failures, 10)), pauses.upperBound))
      .nanoseconds
    failures += 1
    return .nanoseconds(Int64.random(in: most / 2...most, using: &generator))
  }
}
