import AionCatalog
import AionModel

/// The reports about a shard that is not at rest.
struct TrackedShard: Sendable {
  typealias Instant = Elector.Instant

  struct LastReport: Sendable {
    let node: NodeID
    let process: Registration
    let report: ReplicaReport
    /// When this process first reported a position or, if it reports none, stopped doing so.
    var since: Instant
    /// When it first reported this position for this revision.
    var reached: Instant
    /// When it last reported a higher position than before.
    var advanced: Instant?
    var stalledSince: Instant?
    /// The part of `ReplicaReport.troubledFor` that lies before this leadership.
    var earlier = Duration.zero

    init(_ report: ReplicaReport, from node: NodeID, as process: Registration, at now: Instant) {
      self.node = node
      self.process = process
      self.report = report
      since = now
      reached = now
      stalledSince = report.stall == nil ? nil : now
    }
  }

  private(set) var reports: [LastReport] = []
  /// The last progress of each replica.
  var progress: [NodeID: (activity: ShardActivity, process: Registration, time: Instant)] = [:]
  /// The revision, and when it was first seen.
  var stage: (revision: LogIndex, seen: Instant)
  /// The newest position that the leader has reported, and some before it, the oldest first.
  private var newest: (position: ReplicaPosition, time: Instant)?
  private var samples: [(position: ReplicaPosition, time: Instant)] = []
  var proposed: ProposedStep?
  /// When the shard was first seen without a leader; nil while it has one.
  var leaderlessSince: Instant?
  /// Since when the leader says of each voter that it is behind.
  private(set) var accused: [NodeID: Instant] = [:]
  /// From the failover of a stalled leader until the next one is known to commit, or to stall; also
  /// for a leader that is busy.
  var unconfirmedSince: Instant?
  /// When it was last ready for a hand-over, and had to wait for its turn.
  var lastQueued: Instant?
  /// An operator's choice for the next failover.
  var wishedLeader: NodeID?
  /// The target of the hand-over that the present failover replaces.
  var intendedLeader: NodeID?
  /// Whether it is tracked only for its complaints, so that one review a second is enough.
  var isResting = false {
    // Its hosts then report no positions, so the known ones become outdated.
    didSet { if isResting { newest = nil } }
  }

  var hasComplaints: Bool {
    !accused.isEmpty || reports.contains { $0.report.problem != nil || $0.report.stall != nil }
  }

  init(revision: LogIndex, at now: Instant) { stage = (revision, now) }

  subscript(node: NodeID) -> LastReport? { place(of: node).map { reports[$0] } }

  func place(of node: NodeID) -> Int? { reports.indices.first { reports[$0].node == node } }

  mutating func add(_ last: LastReport, isLeader: Bool, lag: Duration, at now: Instant) {
    var last = last
    if let before = self[last.node], before.process == last.process {
      let old = before.report
      let new = last.report
      if (old.position == nil) == (new.position == nil) { last.since = before.since }
      last.advanced = before.advanced
      if let from = old.position, let to = new.position, to > from { last.advanced = now }
      if old.position == new.position, old.revision == new.revision {
        last.reached = before.reached
      }
      if new.stall != nil, old.placing == new.placing {
        last.stalledSince = before.stalledSince ?? now
      }
    }
    if let place = place(of: last.node) { reports.remove(at: place) }
    reports.append(last)
    guard isLeader else { return }
    accused = Dictionary(last.report.behind.map { ($0, accused[$0] ?? now) }) { $1 }
    guard !isResting, let position = last.report.position, newest?.position != position else {
      return
    }
    if newest?.position.epoch != position.epoch {
      samples = []
    } else if let newest, now - newest.time >= lag {
      samples = [newest]
    }
    newest = (position, now)
    if samples.last.map({ now - $0.time >= lag / 4 }) ?? true {
      samples = samples.suffix(4) + [(position, now)]
    }
  }

  /// The position that the leader had `lag` ago, or else the first one known.
  func catchUpTarget(lag: Duration, at now: Instant) -> ReplicaPosition? {
    guard let newest, now - newest.time < lag else { return newest?.position }
    return (samples.last { now - $0.time >= lag } ?? samples.first)?.position
  }

  mutating func follow(_ shard: HostedShard, in state: ClusterSnapshot, at now: Instant) {
    leaderlessSince = isLeaderless(shard, in: state) ? leaderlessSince ?? now : nil
    guard !shard.record.isWithoutGrant, let report = self[shard.leader.node]?.report,
      report.placing == shard.grant.leaderPlacing
    else { return }
    if report.isConfirmed || report.stall != nil && report.position != nil {
      unconfirmedSince = nil
    }
  }

  private func isLeaderless(_ shard: HostedShard, in state: ClusterSnapshot) -> Bool {
    guard shard.kind == .reported else { return shard.record.isWithoutGrant }
    // The catalog names the last leader that was reported. Only that one's own word shows that it
    // still leads.
    guard let last = self[shard.leader.node] else { return leaderlessSince != nil }
    return last.process != state.hostProcess(of: last.node)
      || last.report.election.map { $0.term < shard.record.term } ?? true
  }
}
