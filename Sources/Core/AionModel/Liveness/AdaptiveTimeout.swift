/// The timeout of an attempt. It doubles when it has proved too short, and follows the answers
/// back down.
package struct AdaptiveTimeout: Sendable {
  private let range: ClosedRange<Duration>
  package private(set) var current: Duration

  package init(_ range: ClosedRange<Duration>) {
    self.range = range
    current = range.lowerBound
  }

  package var isStretched: Bool { current > range.lowerBound }

  /// Attempts that time out together double it once.
  package mutating func noteTimeout(after time: Duration) {
    current = min(max(current, time * 2), range.upperBound)
  }

  package mutating func noteAnswer(after time: Duration) {
    current = min(max(range.lowerBound, time * 2), range.upperBound)
  }
}
