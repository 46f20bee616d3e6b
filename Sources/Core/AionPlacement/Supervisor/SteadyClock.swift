import AionModel

/// The wall clock, as far as it can be trusted with a purge. A clock that is wrong, as after a boot
/// or a bad time server, is mostly set right within minutes.
struct SteadyClock: Sendable {
  typealias Instant = Supervisor.Instant

  /// How long the clock must run without a jump before any time that it shows is believed.
  private static let probation = Duration.seconds(600)
  /// A smaller step is no jump.
  private static let tolerance = Duration.seconds(5)

  private var last: (time: Duration, at: Instant)
  /// The first reading since the last jump.
  private var first: (time: Duration, at: Instant)

  init(_ time: WallTime, at now: Instant) {
    first = (.nanoseconds(time.nanosecondsSince1970), now)
    last = first
  }

  var steadyFor: Duration { last.at - first.at }

  mutating func read(_ time: WallTime, at now: Instant) {
    let expected = last.time + (now - last.at)
    last = (.nanoseconds(time.nanosecondsSince1970), now)
    if max(last.time - expected, expected - last.time) > Self.tolerance { first = last }
  }

  /// Only a deadline that the clock has jumped over, or has begun after, needs the probation.
  func hasPassed(_ deadline: WallTime) -> Bool {
    let deadline = Duration.nanoseconds(deadline.nanosecondsSince1970)
    return deadline <= last.time
      && (first.time <= deadline + Self.tolerance || steadyFor >= Self.probation)
  }
}
