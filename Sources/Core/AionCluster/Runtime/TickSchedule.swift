/// When a member's clock ticks.
///
/// Ticks that a stalled process has missed are skipped: otherwise a member that slept would count
/// them as time without a leader. Times come from a monotonic clock, so changes of the wall clock
/// have no effect.
package struct TickSchedule<Instant: InstantProtocol> where Instant.Duration == Duration {
  private let interval: Duration
  /// When the next tick is due.
  package private(set) var next: Instant

  package init(every interval: Duration, from start: Instant) {
    self.interval = interval
    next = start.advanced(by: interval)
  }

  /// Whether a tick is due. If so, schedules the next one.
  package mutating func takeTick(at now: Instant) -> Bool {
    guard now >= next else { return false }
    let following = next.advanced(by: interval)
    next = following > now ? following : now.advanced(by: interval)
    return true
  }

  /// How long until the next tick.
  package func pause(from now: Instant) -> Duration { max(.zero, now.duration(to: next)) }
}
