import AionModel

/// What heartbeats, their replies and votes carry to measure a group's delays (aion.v1.Timing).
package struct Timing: Hashable, Sendable {
  /// The leader's count of ticks, which the reply repeats.
  package var tick: Int
  /// In the reply to a heartbeat, the time of the follower's syncs. Else the delay of a quorum.
  package var delay: Duration

  package init(tick: Int, delay: Duration) {
    self.tick = tick
    self.delay = delay
  }
}

/// How long syncs and round trips take, as one member has measured it. One hiccup changes no
/// figure.
struct GroupDelays {
  /// What a leader knows of one follower.
  struct Follower {
    let replica: ReplicaID
    var sync: Duration
    /// The shortest round trips in ticks, of the last window and of this one.
    fileprivate var shortest: (before: Int, now: Int)
    fileprivate var windowStart: Int
  }

  /// From here on a disk or a link counts as slow: half of the default election timeout.
  static let slow = Duration.milliseconds(500)
  private static let mostSlowSyncs = 256
  private static let syncSamples = 8
  /// An idle member measures nothing, and its disk may have recovered since.
  private static let syncMemory = Duration.seconds(120)
  private static let windowTicks = 20

  private let tickLength: Duration
  /// Ticks are skipped while the member waits for its disk, so a round trip leaves that time out.
  private(set) var now = 1
  private var syncs = [Duration](repeating: .zero, count: syncSamples)
  private var lastSync = 0
  private var lastLongSync = Duration.zero
  private(set) var followers: [Follower] = []
  /// The slow syncs less the quick ones, since this member's role last changed. A slow disk has
  /// some quick syncs, too.
  var slowSyncs = 0
  /// How often this member has handed over because of its disk.
  var handOvers = 0
  /// The time for a quorum to answer with a sync, as the last leader has measured it.
  var quorum = Duration.zero
  /// `Timing.tick` of the last heartbeat; nil if it had none.
  var leadersTick: Int?
  /// The tick at which this member last stored or applied a change of the membership.
  private(set) var lastMembershipChange: Int?

  init(tickLength: Duration) { self.tickLength = max(tickLength, .milliseconds(1)) }

  /// What syncs take at least, so one quick sync ends a slowness.
  var ownSync: Duration { isSyncKnown ? syncs.suffix(3).min() ?? .zero : .zero }

  /// What syncs often take. Those of a busy disk vary widely, so by their least, timeouts would be
  /// too short, and one of several equal disks would always seem faster than the leader's.
  var longSync: Duration { isSyncKnown ? lastLongSync : .zero }

  private var isSyncKnown: Bool { now - lastSync <= ticks(in: Self.syncMemory) }

  var newestSync: Duration { syncs.last ?? .zero }

  func ticks(in time: Duration) -> Int { Int(time / tickLength) }

  func roundTrip(to follower: Follower) -> Duration {
    tickLength * min(follower.shortest.before, follower.shortest.now)
  }

  func delay(of follower: Follower) -> Duration { follower.sync + roundTrip(to: follower) }

  mutating func tick() { now += 1 }

  mutating func noteSync(_ time: Duration) {
    syncs.removeFirst()
    syncs.append(time)
    lastSync = now
    // The second longest, until four syncs in a row were quicker.
    lastLongSync = min(syncs.sorted()[Self.syncSamples - 2], syncs.suffix(4).max() ?? time)
    slowSyncs = time >= Self.slow ? min(slowSyncs + 1, Self.mostSlowSyncs) : max(slowSyncs - 1, 0)
  }

  mutating func noteReply(_ timing: Timing, from replica: ReplicaID) {
    // It may answer an earlier process of this member.
    guard timing.tick <= now else { return }
    let ticks = now - timing.tick
    guard let place = followers.firstIndex(where: { $0.replica == replica }) else {
      return followers.append(
        Follower(replica: replica, sync: timing.delay, shortest: (ticks, ticks), windowStart: now))
    }
    var follower = followers[place]
    follower.sync = timing.delay
    if now - follower.windowStart >= Self.windowTicks {
      follower.shortest = (before: follower.shortest.now, now: ticks)
      follower.windowStart = now
    }
    follower.shortest.now = min(follower.shortest.now, ticks)
    followers[place] = follower
  }

  mutating func noteMembershipChange() { lastMembershipChange = now }

  mutating func noteNewRole() {
    followers = []
    slowSyncs = 0
  }
}
