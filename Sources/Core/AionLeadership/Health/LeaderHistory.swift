import AionModel

/// The leaders that one shard has lost to sickness. It keeps the shard from passing between them.
struct LeaderHistory: Sendable {
  typealias Instant = Elector.Instant

  struct Failure: Sendable {
    let time: Instant
    let grant: PlacementEpoch
    /// How long the node is not granted the shard again, even if no other can be.
    let pause: Duration
  }

  private(set) var failures: [NodeID: Failure] = [:]
  var lastTrouble: Instant
  private var stalls = 0
  /// The position of a leader whose stall was unproven, until the next grant.
  private(set) var unproven: ReplicaPosition?
  /// The unproven stalls at which a majority had all entries.
  private var refuted = 0

  init(at now: Instant) { lastTrouble = now }

  mutating func noteFailure(of leader: ShardPlacement, at now: Instant) {
    let node = leader.node
    let before = failures[node].flatMap {
      now - $0.time < $0.pause + ElectorTime.provenLeader ? $0.pause : nil
    }
    let pauses = ElectorTime.regrantPauses
    let pause = min(max((before ?? .zero) * 2, pauses.lowerBound), pauses.upperBound)
    failures[node] = Failure(time: now, grant: leader.leaseEpoch, pause: pause)
    lastTrouble = now
  }

  mutating func noteStall(
    of leader: ShardPlacement, unprovenAt position: ReplicaPosition?, at now: Instant
  ) {
    noteEnd(of: leader, at: now)
    stalls += 1
    unproven = position
  }

  /// A failure after which the node may lead again at once, if no other can.
  mutating func noteEnd(of leader: ShardPlacement, at now: Instant) {
    failures[leader.node] = Failure(time: now, grant: leader.leaseEpoch, pause: .zero)
    lastTrouble = now
  }

  mutating func noteGrant(refutesStall: Bool) {
    if unproven.take() != nil, refutesStall { refuted += 1 }
  }

  /// How long a stall must have been reported before the next failover. Once a majority of the
  /// voters has stalled as leaders, another leader is unlikely to help.
  func patience(among voters: Int) -> Duration {
    ElectorTime.stallBackoffs.prefix(max(0, stalls - voters / 2)).last ?? .zero
  }

  /// False once the engine seems not to keep `acknowledged` current.
  func believesUnprovenStalls(among voters: Int) -> Bool { refuted <= voters / 2 }
}
