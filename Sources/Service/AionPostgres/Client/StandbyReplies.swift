/// Tracks the last contact with each standby.
///
/// Standbys date their replies by their own clocks, which may be wrong. Two consecutive reports of
/// the primary show whether a reply came between them, which bounds the true time.
package struct StandbyReplies: Sendable {
  private struct Reply {
    /// By the standby's clock.
    var time: String?
    /// The reply arrived between these two reports. `after` is nil if it preceded the first one.
    var after: ContinuousClock.Instant?
    var before: ContinuousClock.Instant
  }

  /// The newest reply of each stream.
  private var replies: [String: Reply] = [:]
  private var lastReport: ContinuousClock.Instant?

  package init() {}

  /// Corrects how long each standby in the primary's next report has been silent.
  package mutating func correct(_ report: inout PrimaryReport, at now: ContinuousClock.Instant) {
    var current: [String: Reply] = [:]
    for place in report.standbys.indices {
      let standby = report.standbys[place]
      guard standby.reported != nil else { continue }
      var reply = Reply(time: standby.reported, after: lastReport, before: now)
      if let known = replies[standby.stream], known.time == reply.time { reply = known }
      current[standby.stream] = reply
      let longest = reply.after.map { now - $0 } ?? standby.silence
      report.standbys[place].silence = max(min(standby.silence, longest), now - reply.before)
    }
    replies = current
    lastReport = now
  }
}
