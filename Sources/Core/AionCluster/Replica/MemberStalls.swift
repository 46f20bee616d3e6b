package import AionModel

/// The members that lack committed entries and receive none, as the leader sees it, and for how
/// long. A member that receives entries is only catching up, and is not stalled.
package struct MemberStalls: Sendable {
  package typealias Instant = SuspendingClock.Instant

  private struct Stall {
    var match: LogIndex
    var begun: Instant
  }

  private var stalls: [ReplicaID: Stall] = [:]

  package init() {}

  /// Compares the members with the commit index.
  ///
  /// - Parameter matches: The last entry of the leader's log that each member has; empty on
  ///   followers.
  package mutating func note(
    _ matches: [ReplicaID: LogIndex], committed: LogIndex, at now: Instant
  ) {
    stalls = matches.filter { $0.value < committed }
      .reduce(into: [:]) { seen, member in
        let known = stalls[member.key].flatMap { $0.match == member.value ? $0 : nil }
        seen[member.key] = known ?? Stall(match: member.value, begun: now)
      }
  }

  /// How long each stalled member has been stalled.
  package func durations(at now: Instant) -> [ReplicaID: Duration] {
    stalls.mapValues { now - $0.begun }
  }
}
