import AionModel
import AionNode
import AionPlane
import Synchronization

/// What a member knows of the time of its group. The member's thread writes it, from the envelopes
/// and the changes of leader that it sees, and any thread reads it.
final class GroupTime: Sendable {
  private struct State {
    var clocks = VoterClocks()
    var leadership = NodeLeadership(role: .follower, leader: nil, term: .zero)
    /// The newest horizon of the leader, minus this member's monotonic time when it came.
    var horizonOffset: Duration?
  }

  let clock: KeyClock
  private let state = Mutex(State())

  init(clock: KeyClock) { self.clock = clock }

  var clocks: VoterClocks { state.withLock { $0.clocks } }

  /// Nil unless another member leads. Its heartbeats bring the horizon, and a confirmed read comes
  /// after one of those.
  var horizonOfLeader: WallTime? {
    state.withLock { state in
      guard state.leadership.role != .leader, state.leadership.leader != nil else { return nil }
      return state.horizonOffset.map { WallTime(sinceEpoch: clock.monotonic + $0) } ?? .last
    }
  }

  /// Nil unless this member leads.
  var termStart: LogIndex? {
    state.withLock { $0.leadership.role == .leader ? $0.leadership.termStart : nil }
  }

  func note(_ leadership: NodeLeadership) {
    state.withLock { state in
      if leadership.leader != state.leadership.leader { state.horizonOffset = nil }
      state.leadership = leadership
    }
  }

  func note(_ report: ClockReport, of member: ReplicaID) {
    let now = clock.monotonic
    state.withLock { state in
      state.clocks.note(report.time, of: member, at: now)
      if member == state.leadership.leader { state.horizonOffset = report.horizon.sinceEpoch - now }
    }
  }

  /// Adds this member's report to heartbeats, their replies and votes. So a new leader knows the
  /// clocks of a majority from its first moment.
  func reporting(in envelopes: [Envelope]) -> [Envelope] {
    guard envelopes.contains(where: { $0.timing != nil }) else { return envelopes }
    var report = ClockReport(time: clock.wall)
    if let termStart { report.horizon = clock.horizon(leading: termStart) }
    var reporting = envelopes
    for place in envelopes.indices where envelopes[place].timing != nil {
      reporting[place].clock = report
    }
    return reporting
  }
}
