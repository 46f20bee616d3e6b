/// Limits a kind of log line to one per interval and counts the suppressed lines, so that a client
/// that connects again and again cannot fill the disk.
package struct LogThrottle {
  package let interval: Duration
  private var next: ContinuousClock.Instant?
  private var dropped = 0

  package init(interval: Duration) { self.interval = interval }

  /// - Returns: The number of lines suppressed since the last one; nil if this line must be
  ///   suppressed too.
  package mutating func pass(at now: ContinuousClock.Instant) -> Int? {
    if let next, now < next {
      dropped += 1
      return nil
    }
    next = now + interval
    defer { dropped = 0 }
    return dropped
  }
}
