/// When standbys were heard last.
///
/// They date their replies by their own clocks, which may be wrong. Two reports of the primary tell
/// whether there was a reply between them, and correct what the clocks say.
package struct StandbyReplies: Sendable {
  private struct Reply {
    /// By the standby's clock.
    var time: String?
    /// It came between these two reports; nil: before the first.
    var after: ContinuousClock.Instant?
    var before: ContinuousClock.Instant
  }

  /// The newest one of each stream.
  private var replies: [String: Reply] = [:]
  private var lastReport: ContinuousClock.Instant?

  package init() {}

  /// Takes the next report of the primary, and corrects how long its standbys have been silent.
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
