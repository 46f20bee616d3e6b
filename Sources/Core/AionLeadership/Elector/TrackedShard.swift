import AionCatalog
import AionModel

/// What the elector knows about a shard that is not at rest. Only the transitions below change it.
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
  private(set) var progress:
    [NodeID: (activity: ShardActivity, process: Registration, time: Instant)] = [:]
  /// The revision, and when it was first seen.
  private(set) var stage: (revision: LogIndex, seen: Instant)
  /// The newest position that the leader has reported, and some before it, the oldest first.
  private var newest: (position: ReplicaPosition, time: Instant)?
  private var samples: [(position: ReplicaPosition, time: Instant)] = []
  private(set) var proposed: ProposedStep?
  /// When the shard was first seen without a leader; nil while it has one.
  private(set) var leaderlessSince: Instant?
  /// Since when the leader says of each voter that it is behind.
  private(set) var accused: [NodeID: Instant] = [:]
  /// From the failover of a stalled leader until the next one is known to commit, or to stall; also
  /// for a leader that is busy.
  private(set) var unconfirmedSince: Instant?
  private var turn = Turn.notAsked
  /// An operator's choice for the next failover.
  private(set) var wishedLeader: NodeID?
  /// The target of the hand-over that the present failover replaces.
  private(set) var intendedLeader: NodeID?
  /// Whether one of its nodes may keep restarting. No report would say so.
  private(set) var isNearRestartLoop = false

  /// Its place in the `HandOverWindow`.
  private enum Turn { case notAsked, waiting, left(Instant) }

  /// When the leader first reported its newest position.
  var lastAdvance: Instant? { newest?.time }

  /// Nil if it has never waited for its turn. That wait counts against no time limit.
  func timeSinceQueued(at now: Instant) -> Duration? {
    switch turn {
    case .notAsked: nil
    case .waiting: .zero
    case .left(let time): now - time
    }
  }

  var hasComplaints: Bool {
    !accused.isEmpty || reports.contains { $0.report.problem != nil || $0.report.stall != nil }
  }

  /// Such a shard has no step before a replica has answered.
  func hasJustBeenSealed(as shard: HostedShard) -> Bool {
    shard.record.seal != nil && stage.revision != shard.record.revision && !hasComplaints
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
    guard let position = last.report.position, newest?.position != position else {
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

  /// - Parameter process: The one that runs the node of a reported leader.
  mutating func follow(_ shard: HostedShard, ledBy process: Registration?, at now: Instant) {
    if stage.revision != shard.record.revision { stage = (shard.record.revision, now) }
    leaderlessSince = isLeaderless(shard, ledBy: process) ? leaderlessSince ?? now : nil
    guard unconfirmedSince != nil, !shard.record.isWithoutGrant,
      let report = self[shard.leader.node]?.report,
      report.placing == shard.grant.leaderPlacing
    else { return }
    if report.isConfirmed || report.stall != nil && report.position != nil {
      unconfirmedSince = nil
    }
  }

  private func isLeaderless(_ shard: HostedShard, ledBy process: Registration?) -> Bool {
    guard shard.kind == .reported else { return shard.record.isWithoutGrant }
    // The catalog names the last leader that was reported. Only that one's own word shows that it
    // still leads.
    guard let last = self[shard.leader.node] else { return leaderlessSince != nil }
    return last.process != process
      || last.report.election.map { $0.term < shard.record.term } ?? true
  }
}

// MARK: - Transitions

extension TrackedShard {
  mutating func note(
    _ activity: ShardActivity, on node: NodeID, by process: Registration, of shard: HostedShard,
    at now: Instant
  ) {
    // A host in another language may send a counter that stands still.
    guard progress[node]?.activity != activity else { return }
    progress[node] = (activity, process, now)
    // A leader that is still being promoted takes no writes, and no report says so.
    if shard.kind == .granted, shard.leader.node == node, !shard.record.isWithoutGrant {
      unconfirmedSince = unconfirmedSince ?? now
    }
  }

  mutating func awaitClaim(to shard: HostedShard, at now: Instant) {
    precondition(shard.kind == .reported, "no replica claims the granted shard \(shard.key)")
    leaderlessSince = leaderlessSince ?? now
  }

  mutating func noteRestartLoop() { isNearRestartLoop = true }

  /// - Parameter seal: Nil if the shard is sealed already.
  mutating func wish(for node: NodeID, by seal: ProposedStep?, at now: Instant) {
    wishedLeader = node
    guard let seal else { return }
    stage = (seal.step.revision, now)
    propose(seal)
  }

  /// Follows a committed change of its leadership.
  mutating func note(_ kind: ShardEvent.Kind, of old: HostedShard, at now: Instant) {
    switch kind {
    // After a stall, it may be the target that takes no entries, so that is not preferred.
    case .sealed(.stalled): unconfirmedSince = now
    case .sealed:
      if case .revoked(let target) = old.record.stage, target != old.leader.node {
        intendedLeader = target
      }
    case .failedOver:
      precondition(old.record.seal != nil, "\(old.key) has failed over without a seal")
      wishedLeader = nil
      intendedLeader = nil
      if unconfirmedSince != nil { unconfirmedSince = now }
    case .handedOver, .elected, .gaveUp: break
    }
  }

  mutating func note(_ ruling: ShardRuling, at now: Instant) {
    if case .waiting = turn { turn = .left(now) }
    if ruling.sickness == nil { isNearRestartLoop = false }
    switch ruling.course {
    case .step(let step): propose(step)
    case .queue: turn = .waiting
    // Its hosts then report no positions, so the known ones become outdated.
    case .rest: newest = nil
    case .wait: break
    case .forget: preconditionFailure("\(ruling.key) is forgotten, and still tracked")
    }
  }

  private mutating func propose(_ step: ProposedStep) {
    precondition(step.step.revision == stage.revision, "\(step.step) is not for \(stage.revision)")
    proposed = step
  }
}
