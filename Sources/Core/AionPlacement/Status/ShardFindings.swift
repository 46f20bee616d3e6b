import AionModel

/// The facts from which a shard's condition follows. They have no words, so that a million shards
/// can be counted by them.
struct ShardFindings {
  /// A voter counts as live only if it works, as far as that is known; so does the leader.
  var tally = ShardTally()
  let wantedVoters: Int
  /// Whether the nodes that are registered or have attributes, live or not, allow a wider spread.
  var isBadlySpread = false
  /// Whether a voter is needed, and all nodes that could take one have a replica.
  var lacksNode = false
  /// Whether a voter is needed, a node could take it, and maintenance is off or paused.
  var awaitsMaintenance = false
  /// Whether two voters have the same value of a spread attribute.
  var isNarrow = false
  /// Whether a live voter satisfies a more important lease preference than the leader.
  var prefersOtherLeader = false
  /// The working voters that outlive the loss of any one node, and of any one zone.
  var survivors = (ofNode: 0, ofZone: 0)
  /// Whether one zone has its quorum, only because its policy does not spread by zone.
  var ignoresZones = false
  /// A bit for each cause that does not follow from the nodes of the replicas.
  private var observed: UInt32 = 0

  init(wantedVoters: Int) { self.wantedVoters = wantedVoters }

  mutating func observe(_ cause: ShardCondition.Cause) {
    observed |= 1 << cause.rawValue
    if cause.state == .unavailable { tally.isLeaderLive = false }
  }

  func has(_ cause: ShardCondition.Cause) -> Bool { causes & 1 << cause.rawValue != 0 }

  /// The cause of the shard's condition. Every count and every list goes by it.
  var worstCause: ShardCondition.Cause? {
    ShardCondition.Cause(rawValue: UInt8(causes.trailingZeroBitCount))
  }

  /// A bit for each cause.
  private var causes: UInt32 {
    var all = observed
    func add(_ cause: ShardCondition.Cause, if holds: Bool) {
      if holds { all |= 1 << cause.rawValue }
    }
    add(.noQuorum, if: !tally.hasLiveQuorum)
    add(.noLeader, if: !tally.isLeaderLive)
    add(.stuck, if: lacksNode)
    add(.maintenanceOff, if: awaitsMaintenance)
    add(.underReplicated, if: tally.liveVoters < wantedVoters)
    add(.badlySpread, if: isBadlySpread)
    add(.overReplicated, if: tally.voters > wantedVoters)
    // A stalled leader does not work, but it is there.
    let isStalled = observed & 1 << ShardCondition.Cause.stalledLeader.rawValue != 0
    return isStalled ? all & ~(1 << ShardCondition.Cause.noLeader.rawValue) : all
  }

  var tolerance: LossTolerance.Level {
    let needed = quorum(of: tally.voters)
    guard tally.isLeaderLive, survivors.ofNode >= needed else { return .nothing }
    return survivors.ofZone >= needed ? .zone : .node
  }
}
