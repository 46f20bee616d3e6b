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
  /// A bit for each cause that does not follow from the nodes of the replicas.
  private var observed: UInt32 = 0

  init(wantedVoters: Int) { self.wantedVoters = wantedVoters }

  mutating func observe(_ cause: ShardCondition.Cause) {
    observed |= 1 << cause.rawValue
    if cause.state == .unavailable { tally.isLeaderLive = false }
  }

  func has(_ cause: ShardCondition.Cause) -> Bool {
    if observed & 1 << cause.rawValue != 0 { return true }
    return switch cause {
    case .noQuorum: !tally.hasLiveQuorum
    case .noLeader: !tally.isLeaderLive
    case .stuck: lacksNode
    case .maintenanceOff: awaitsMaintenance
    case .underReplicated: tally.liveVoters < wantedVoters
    case .badlySpread: isBadlySpread
    case .overReplicated: tally.voters > wantedVoters
    case .unconfirmedRestore, .sealed, .noRoom, .lostDisk, .failedEngine, .stalledLeader,
      .voterBehind,
      .unstableNode, .suspectReplica, .change,
      .unneededLearner:
      false
    }
  }

  /// The cause of the shard's condition. Every count and every list goes by it.
  var worstCause: ShardCondition.Cause? { Self.causes.first(where: has) }

  private static let causes = ShardCondition.Cause.allCases
}
