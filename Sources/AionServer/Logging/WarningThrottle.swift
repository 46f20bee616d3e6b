package import AionLog

/// Limits the log lines of a warning that repeats. A member with a full disk refuses a snapshot
/// at every heartbeat.
package struct WarningThrottle {
  private var last: (fault: LogFault, throttle: LogThrottle)?

  package init() {}

  /// Whether to log a warning: it differs from the last one, or that was logged a minute ago.
  package mutating func passes(_ fault: LogFault, at now: ContinuousClock.Instant) -> Bool {
    if last?.fault != fault { last = (fault, LogThrottle(interval: .seconds(60))) }
    return last?.throttle.pass(at: now) != nil
  }
}
