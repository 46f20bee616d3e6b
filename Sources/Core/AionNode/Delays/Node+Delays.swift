import AionLog
import AionModel
import AionRaft

// Docs/Reference/Settings.md, "Slow disks and links".

/// What makes a member slow, for its status.
package struct Slowness: Hashable, Sendable, Codable {
  /// The time that its syncs take; nil if that is short.
  package var sync: Duration?
  /// On a leader, the round trip to a quorum; nil if that is short.
  package var roundTrip: Duration?

  package init(sync: Duration? = nil, roundTrip: Duration? = nil) {
    self.sync = sync
    self.roundTrip = roundTrip
  }
}

extension Node {
  /// A leader may sync twice in a row, as for a new segment, and the times of syncs vary.
  private static var delaysPerTimeout: Int { 3 }
  /// Applying a change of the membership takes five syncs in a row: one for the commit index, and
  /// two for each copy of the group record.
  private static var delaysPerMembershipChange: Int { 5 * delaysPerTimeout }
  /// A successor must be so many times as fast. Members that are alike never pass the lead around.
  private static var handOverGain: Int { 4 }
  /// The slow syncs before a hand-over. They double with each one, up to 256, in case it
  /// is leading that makes a disk slow.
  private var syncsBeforeHandOver: Int { 4 << min(delays.handOvers, 6) }

  package var slowness: Slowness {
    func ifSlow(_ time: Duration?) -> Duration? { time ?? .zero >= GroupDelays.slow ? time : nil }
    // A round trip includes the wait for the follower's disk.
    let roundTrip = timeOfQuorum(own: .zero) { delays.roundTrip(to: $0) - $0.sync }
    return Slowness(sync: ifSlow(delays.ownSync), roundTrip: ifSlow(roundTrip))
  }

  /// The election timeout, as far as it is stretched now.
  package var electionTicks: Int { raft.electionTicks }

  @inline(__always)
  mutating func syncLog() throws(LogFault) {
    guard let stopwatch else { return try log.sync() }
    let start = stopwatch()
    try log.sync()
    delays.noteSync(stopwatch() - start)
  }

  /// An election has too few syncs to wait for more samples.
  private var expectedDelay: Duration {
    let isElecting = raft.term(at: raft.committed) != raft.term
    return max(delays.quorum, delays.longSync, isElecting ? delays.newestSync : .zero)
  }

  private var leastElectionTicks: Int {
    let long = delays.ticks(in: expectedDelay * Self.delaysPerMembershipChange)
    if let change = delays.lastMembershipChange, delays.now - change <= long { return long }
    return delays.ticks(in: expectedDelay * Self.delaysPerTimeout)
  }

  mutating func tickDelays(effects: inout Effects<Machine>) {
    delays.tick()
    if let quorum = timeOfQuorum(own: delays.longSync, delays.delay(of:)) { delays.quorum = quorum }
    raft.stretchElectionTimeout(to: leastElectionTicks)
    guard delays.slowSyncs >= syncsBeforeHandOver, delays.ownSync >= GroupDelays.slow,
      let successor = fasterVoter
    else { return }
    delays.slowSyncs = 0
    delays.handOvers += 1
    step(.transferLeadership(to: successor), effects: &effects)
  }

  mutating func noteTiming(of message: Message, in envelope: Envelope) {
    if case .heartbeat(let term, _, _) = message.body, term >= raft.term {
      delays.leadersTick = envelope.timing?.tick
      delays.quorum = envelope.timing?.delay ?? .zero
    } else if case .heartbeatReply(raft.term, _) = message.body, let timing = envelope.timing {
      delays.noteReply(timing, from: envelope.from)
    } else if message.isGrantedVote, let timing = envelope.timing {
      // A candidate that has just started has measured nothing.
      delays.quorum = max(delays.quorum, timing.delay)
    }
  }

  func timing(for body: Envelope.Body) -> Timing? {
    guard case .raft(let message) = body else { return nil }
    if case .heartbeat = message.body { return Timing(tick: delays.now, delay: delays.quorum) }
    if message.isGrantedVote { return Timing(tick: 0, delay: expectedDelay) }
    guard case .heartbeatReply = message.body, let tick = delays.leadersTick else { return nil }
    return Timing(tick: tick, delay: delays.longSync)
  }

  private var measuredVoters: [GroupDelays.Follower] {
    guard raft.roleName == .leader else { return [] }
    return delays.followers.filter {
      raft.membership.voters.contains($0.replica) && isResponding($0.replica)
    }
  }

  /// The time of the slowest member of the fastest quorum; nil if too few are measured.
  private func timeOfQuorum(own: Duration, _ time: (GroupDelays.Follower) -> Duration) -> Duration?
  {
    let times = (measuredVoters.map(time) + [own]).sorted()
    return times.dropFirst(raft.membership.voters.count / 2).first
  }

  /// Only a voter that has synced the same entries has a time that can be compared.
  private var fasterVoter: ReplicaID? {
    let status = raft.status
    guard status.transfer == nil else { return nil }
    let current = status.members.filter { $0.match >= status.committed }.map(\.replica)
    return measuredVoters.filter {
      current.contains($0.replica) && !knownLevels.isRecovering($0.replica) && $0.sync > .zero
        && delays.delay(of: $0) * Self.handOverGain <= delays.ownSync
    }.min { delays.delay(of: $0) < delays.delay(of: $1) }?.replica
  }
}

extension Message {
  fileprivate var isGrantedVote: Bool {
    if case .voteReply(_, .granted) = body { return true }
    if case .preVoteReply(_, .granted) = body { return true }
    return false
  }
}
