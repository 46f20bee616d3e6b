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
  }

  private(set) var reports: [LastReport] = []
  /// The revision, and when it was first seen.
  var stage: (revision: LogIndex, seen: Instant)
  /// Positions that the leader has reported: the newest, and two samples.
  private var newest: (position: ReplicaPosition, time: Instant)?
  private var sample: (position: ReplicaPosition, time: Instant)?
  private var earlier: ReplicaPosition?
  var proposed: ProposedStep?
  /// When the shard was first seen without a leader; nil while it has one.
  var leaderlessSince: Instant?
  /// The last leader whose engine has failed or declined, and when.
  var failure: (node: NodeID, time: Instant)?

  /// A replica that is behind by no more than this is nearly caught up.
  private static let lag = Duration.milliseconds(500)

  init(revision: LogIndex, at now: Instant) { stage = (revision, now) }

  subscript(node: NodeID) -> LastReport? { reports.first { $0.node == node } }

  mutating func add(_ last: LastReport, isLeader: Bool, at now: Instant) {
    var last = last
    if let before = self[last.node], before.process == last.process,
      (before.report.position == nil) == (last.report.position == nil)
    {
      last.since = before.since
    }
    reports.removeAll { $0.node == last.node }
    reports.append(last)
    guard isLeader, let position = last.report.position else { return }
    if newest?.position.epoch != position.epoch {
      sample = nil
      earlier = nil
    }
    if newest?.position != position { newest = (position, now) }
    if sample.map({ now - $0.time >= Self.lag / 2 }) ?? true {
      earlier = sample?.position
      sample = (position, now)
    }
  }

  /// A position that the leader had a moment ago.
  func catchUpTarget(at now: Instant) -> ReplicaPosition? {
    newest.flatMap { now - $0.time >= Self.lag ? $0.position : earlier ?? sample?.position }
  }

  mutating func follow(_ shard: HostedShard, in state: ClusterSnapshot, at now: Instant) {
    leaderlessSince = isLeaderless(shard, in: state) ? leaderlessSince ?? now : nil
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
