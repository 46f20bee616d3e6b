package import AionLog

/// Limits the log lines of warnings that repeat. A member with a full disk refuses a snapshot at
/// every heartbeat.
package struct WarningThrottle {
  /// The warnings that were logged within the last minute, oldest first.
  private var recent: [(fault: LogFault, logged: ContinuousClock.Instant)] = []

  package init() {}

  /// Whether to log a warning: the same one was not logged within the last minute.
  package mutating func passes(_ fault: LogFault, at now: ContinuousClock.Instant) -> Bool {
    recent.removeAll { now - $0.logged >= .seconds(60) }
    if recent.contains(where: { $0.fault == fault }) { return false }
    recent.append((fault, now))
    return true
  }
}
