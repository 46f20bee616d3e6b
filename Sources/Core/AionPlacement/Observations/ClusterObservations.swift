public import AionModel

/// The facts about a cluster that are not in the catalog: how far each node is, and for how long it
/// has been live or down (Docs/Shards/Placement.md). Without them the planners know no
/// positions, and replace the replicas of a node as soon as it is down.
public struct ClusterObservations: Hashable, Sendable {
  /// A node that is missing here has no positions, and has been live or down for ever.
  public var nodes: [NodeID: NodeObservation]
  /// How long a node must be silent before its replicas are replaced. The replicas of a node that
  /// was marked down are replaced at once.
  public var replaceAfter: Duration
  /// How long a node must be live before it takes the leadership of a shard from a working leader.
  public var settlingTime: Duration

  /// The disks of the nodes, and the sizes of the shards. By default none is known.
  public var space = ClusterSpace()
  /// Whether a new leader of the control plane has not been told all sizes yet.
  var awaitsSizes = false
  /// Whether balancing keeps the replicas and leaders of each table spread. Released calls take the
  /// lowest keys first.
  package var spreadsTables = false
  /// See `SpreadTable.doubted`. Released calls take a missing attribute for one more place.
  package var doubtsUnlabelled = false
  /// Whether a node with replicas has lately got an attribute, and others may follow.
  var isBeingLabelled = false
  /// Whether a shard keeps its leader, even one that is down, if none of its nodes reports a
  /// position.
  var keepsUnreportedLeaders = false
  /// Whether too many nodes were silent a moment ago. The last of them may be about to return.
  var followsOutage = false
  package var learners = LearnerObservations()
  /// As `HostedFindings.idleVoters`. The elector would give up a change that needs one of them.
  var idleVoters: [ShardKey: [NodeID]] = [:]
  /// The replicas on live nodes that are to be replaced.
  var sickReplicas: [ShardKey: [NodeID]] = [:]
  /// The last choice for leaders and new replicas.
  package var unstable: Set<NodeID> = []
  /// The nodes that lack the kind of host which the shards at hand need.
  var withoutHost: Set<NodeID> = []

  /// Creates observations that know no disks or sizes; set `space` for those.
  public init(
    nodes: [NodeID: NodeObservation] = [:], replaceAfter: Duration = .seconds(300),
    settlingTime: Duration = .seconds(30)
  ) {
    self.nodes = nodes
    self.replaceAfter = replaceAfter
    self.settlingTime = settlingTime
  }

  /// Whether a new leader of the control plane still waits for the first report of some node.
  var awaitsReports: Bool { nodes.values.contains(where: \.isUnheard) }
}

/// The facts about one node.
public struct NodeObservation: Hashable, Sendable {
  /// The time since the node came back or, if it is down, since it went down.
  public var age: Duration
  /// The newest report since the node came back; the last one if the node is down.
  public var progress: NodeProgress
  /// The logs in which the node has fallen back and not caught up again, with its positions before.
  /// Its replicas of these logs may have lost data.
  package var fallenFrom: NodeProgress

  /// The positions that the node has stopped reporting.
  var gaps: [ReplicatedLog: PositionGap] = [:]
  /// Whether the engine reports the own logs of followers, too.
  var reportsFollowers = false
  /// Whether the node has an agent that has not reported to this leader of the control plane yet.
  var isUnheard = false
  /// Whether it may share an outage with a silent leader: it has missed a heartbeat itself, or has
  /// only just returned from an outage of many nodes.
  var sharesOutage = false

  /// Creates the observation of a node, by default without reported positions.
  public init(
    age: Duration, progress: NodeProgress = NodeProgress(),
    fallenFrom: NodeProgress = NodeProgress()
  ) {
    self.age = age
    self.progress = progress
    self.fallenFrom = fallenFrom
  }

  /// Sets the report aside, because the node has come back since.
  mutating func expectReportAgain() {
    progress.forEachPosition { log, position in
      gaps[log] = PositionGap(
        position: position, isAfterReturn: true, wasFollowed: log == .common || reportsFollowers)
    }
    progress = NodeProgress()
  }
}

/// A position that a node has stopped reporting.
struct PositionGap: Hashable, Sendable {
  /// The last one that it reported.
  var position: ApplyPosition
  /// Whether the gap began when the node came back.
  var isAfterReturn: Bool
  /// Whether the engine reported followers at that time.
  var wasFollowed: Bool
  /// The time from the first report without the position to the newest.
  var duration = Duration.zero
  /// The part of that time since the replica leads.
  var asLeader = Duration.zero

  /// How long the engine counts as one that reports this follower. The guess that it does may be
  /// wrong, and must not hold the shard up for ever.
  static let patience = Duration.seconds(600)

  /// Whether the position is likely to be reported again.
  var isTemporary: Bool { wasFollowed && duration < Self.patience }
}

/// The leader's memory of learners.
package struct LearnerObservations: Hashable, Sendable {
  /// The learners that this leader of the control plane has staged.
  var staged: Set<ReplicaCatchupKey> = []
  /// The learners that have made no progress for so long that another node is tried.
  var overdue: Set<ReplicaCatchupKey> = []
  /// The nodes on which a learner of the shard was given up.
  package var failed: [ShardKey: [NodeID]] = [:]
  /// The learners of each node that no promotion waits for. They do not count against its limit.
  var idle: [NodeID: Int] = [:]
  var copies = CopyBudget()
}

/// The log that a position belongs to.
enum ReplicatedLog: Hashable, Sendable {
  /// The log that all shards of a node share.
  case common
  case own(ShardKey)
}

extension NodeProgress {
  subscript(log: ReplicatedLog) -> ApplyPosition? {
    get {
      switch log {
      case .common: applied
      case .own(let shard): shards[shard]
      }
    }
    set {
      switch log {
      case .common: applied = newValue
      case .own(let shard): shards[shard] = newValue
      }
    }
  }

  var isEmpty: Bool { applied == nil && shards.isEmpty }

  /// In no particular order.
  func forEachPosition(_ body: (ReplicatedLog, ApplyPosition) -> Void) {
    if let applied { body(.common, applied) }
    for (shard, position) in shards { body(.own(shard), position) }
  }
}

extension [NodeDescriptor] {
  /// Whether at least a third of the nodes, and at least two, are silent. The cause is then more
  /// likely a network or a zone than disks, and copying would overload the other nodes.
  var areManySilent: Bool {
    let silent = count(where: \.isSilent)
    return silent >= 2 && silent * 3 >= count
  }
}

extension NodeDescriptor {
  /// Whether the node is down because its heartbeats stopped or its agent said goodbye.
  var isSilent: Bool { !isLive && registration != nil }
}
