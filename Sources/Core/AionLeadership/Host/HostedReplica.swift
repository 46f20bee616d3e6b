import AionCatalog
package import AionModel

/// A call of a `ShardEngine`.
package enum EngineCall: Hashable, Sendable {
  case assign(ShardAssignment)
  case status(ShardKey)
  case drop(ShardKey)

  package var shard: ShardKey {
    switch self {
    case .assign(let assignment): assignment.shard
    case .status(let shard), .drop(let shard): shard
    }
  }

  package var isStatus: Bool { if case .status = self { true } else { false } }

  package enum Outcome: Sendable {
    /// nil after a drop.
    case done(ShardStatus?)
    case failed(String)
  }
}

/// One replica, as its host knows it.
struct HostedReplica: Sendable {
  typealias Instant = HostCore.Instant

  let isGranted: Bool
  private(set) var wanted: ShardAssignment?
  /// Nil before the first assignment, and once the engine has dropped it.
  var copy: LocalCopy?
  /// The entry that the inventory has on disk.
  var saved: Inventory.Entry?
  /// The new shard of a split, while it waits to learn whether this copy is lost.
  var waitingSibling: ShardKey?
  /// Whether the engine keeps its last assignment, although the host has none.
  var goesOn = false
  /// The assignment that the engine has carried out last, and its position then.
  private var applied: (assignment: ShardAssignment, position: ReplicaPosition)?
  /// The epoch of the assignment that the engine may have in force; nil if it has none, or is
  /// parked.
  private var activeEpoch: PlacementEpoch?
  private var running: EngineCall?
  /// Since when it waits for the engine, or for the inventory.
  private(set) var waitingSince: Instant?
  private(set) var report: ReplicaReport? {
    didSet { if report?.isUnusual == true { isReportedAgain = true } }
  }
  /// Whether it reports again in each round. That includes a problem or a claim that is over,
  /// because a late request may have brought it to a new leader of the control plane.
  private(set) var isReportedAgain = false
  /// What the reports that were sent have complained of, and since when.
  private var trouble: (hasFailed: Bool, behind: [NodeID], since: Instant)?
  /// When to call the engine next, unless the assignment changes.
  private(set) var due: Instant?
  private var pause = Duration.zero
  private var isRefreshing = false
  /// Whether its last call was for the status, and nothing has changed since.
  var isWell = false
  /// How many more new positions are asked for at once. A step that takes longer is not in haste.
  private var pushesLeft = 0
  private var progress = LeaderProgress()
  /// An engine whose `status` throws is not well only because its `assign` returns.
  private var hasStatusFailed = false

  /// What the host knows beyond this replica when a call returns.
  struct Context {
    /// Whether the position is wanted although the shard is at rest.
    let isProbed: Bool
    /// The replicas that are not at rest.
    let waiting: Int
    let stallLimit: Duration?
    /// Whether the engine has ever shown an acknowledged write of a client.
    let isProven: Bool
  }

  init(isGranted: Bool) { self.isGranted = isGranted }

  /// One that the inventory or the engine lists at the start of a process.
  init(saved: Inventory.Entry?, as stored: StoredReplica?, on host: HostRequest) {
    isGranted = host.leadership == .granted
    self.saved = saved
    copy = LocalCopy(saved, as: stored, on: host)
  }

  var isOrphan: Bool { copy.map { $0.fate == .kept && wanted.map($0.belongs) != true } ?? false }
  /// Whether the engine may carry out the assignment with this copy.
  var isUsable: Bool { copy?.fate == .kept && copy?.loss == nil && !isOrphan && !isOpening }
  var isOpening: Bool { copy?.isOpening == true }
  /// The shard from which this voter has yet to derive its copy.
  var pendingOrigin: ShardKey? {
    guard let origin = wanted?.origin, let wanted, wanted.isVoter, copy?.exists == false else {
      return nil
    }
    return ShardKey(table: wanted.shard.table, shard: origin.shard)
  }
  /// Whether the next call may give the copy its first entries.
  var awaitsCreation: Bool { isNew && isUsable && running == nil && wanted != applied?.assignment }
  var isBeingCreated: Bool { if case .assign? = running { isNew } else { false } }
  private var isNew: Bool { isGranted && copy?.entry.state == .new }
  /// True until the inventory has forgotten the copy, too. A restart before that needs the evidence
  /// again.
  var isCondemned: Bool { copy.map { $0.fate != .kept } ?? (saved != nil) }

  var dutyInForce: ShardAssignment.Duty? { copy?.loss == nil ? applied?.assignment.duty : nil }
  var isInCall: Bool { running != nil }
  var isAskedForStatus: Bool { if case .status? = running { true } else { false } }
  var isAtRest: Bool { running == nil && due == nil && applied != nil }

  /// Whether a leader has acknowledged more than it had when it took its assignment.
  func showsAcknowledgedWrites(_ outcome: EngineCall.Outcome) -> Bool {
    guard isAskedForStatus, case .done(let status?) = outcome, let (own, written) = applied else {
      return false
    }
    return own.duty == .lead && status.acknowledged > written
  }

  /// Whether nothing is left of it.
  var isGone: Bool { wanted == nil && copy == nil && saved == nil && running == nil }

  /// That a copy has got its first entry is no reason to wait for a sync.
  var needsSave: Bool {
    saved?.facts != copy?.entry.facts || (saved?.state == .lost) != (copy?.entry.state == .lost)
  }

  /// Takes an assignment, or its end.
  mutating func want(_ assignment: ShardAssignment?, at now: Instant) {
    guard assignment != wanted || assignment == nil else { return }
    wanted = assignment
    pushesLeft = assignment?.isUrgent == true ? 16 : 0
    if assignment != nil { goesOn = false }
    due = now
    pause = .zero
  }

  /// Asks for the status soon, even if the engine is being asked now.
  mutating func refresh(at now: Instant) {
    due = now
    pause = .zero
    isRefreshing = running != nil
  }

  /// Whether a new position is worth a call now.
  mutating func takePush() -> Bool {
    guard pushesLeft > 0 else { return false }
    pushesLeft -= 1
    return true
  }

  /// Brings the copy in line with the assignment.
  ///
  /// - Returns: Whether the control plane needs the report.
  mutating func review(in version: LogIndex, hasEvidence: Bool) -> Bool {
    isWell = false
    guard let wanted else { return false }
    if copy == nil { copy = LocalCopy() }
    copy?.follow(wanted, of: version, hasEvidence: hasEvidence)
    guard let copy, copy.fate == .kept, !isUsable, !copy.mayRefill(as: wanted) else { return false }
    let before = report
    let loss = isOrphan ? nil : copy.loss
    let obstacle =
      isOpening ? "its copy is being opened" : "an orphan is in the way; see aionctl shards orphans"
    fail(loss?.reason ?? obstacle)
    report?.isOpening = copy.isOpening
    report?.loss = loss?.kind
    return report != before
  }

  mutating func beginCall(for shard: ShardKey, on node: NodeID, at now: Instant) -> EngineCall? {
    guard running == nil, let due, due <= now else { return nil }
    self.due = nil
    isRefreshing = false
    running = nextCall(for: shard, on: node)
    waitingSince = running != nil ? now : isUsable ? waitingSince ?? now : nil
    return running
  }

  /// As `refresh` and `beginCall`, for a replica at rest with which all is well.
  mutating func beginRoutineCall(for shard: ShardKey, at now: Instant) -> Bool {
    guard isWell, running == nil, due == nil, waitingSince == nil else { return false }
    pause = .zero
    running = .status(shard)
    waitingSince = now
    return true
  }

  private mutating func nextCall(for shard: ShardKey, on node: NodeID) -> EngineCall? {
    guard let own = copy else { return nil }
    if own.fate != .kept || wanted.map(own.mayRefill) == true {
      copy?.fate = .beingDeleted
      return .drop(shard)
    }
    guard !needsSave else { return nil }
    guard isUsable, let wanted else {
      guard isGranted, !goesOn || own.loss != nil, let activeEpoch, let facts = own.entry.facts
      else { return nil }
      return .assign(
        .parking(shard, on: node, routing: facts.routing, range: facts.range, at: activeEpoch))
    }
    guard !own.isUnverified else {
      return .assign(
        .parking(shard, on: node, routing: wanted.routing, range: wanted.range, at: wanted.epoch))
    }
    activeEpoch = wanted.epoch
    copy?.exists = true
    return wanted == applied?.assignment ? .status(shard) : .assign(wanted)
  }

  /// - Returns: Whether the control plane needs the report.
  mutating func finish(
    _ outcome: EngineCall.Outcome, at now: Instant, _ context: Context
  ) -> Bool {
    guard let call = running.take() else { return false }
    waitingSince = nil
    let before = report
    switch (call, outcome) {
    case (_, .failed(let reason)):
      if case .status = call { hasStatusFailed = true }
      applied = nil
      fail(reason)
      callAgain(after: HostTime.slowPauses, at: now)
      return report != before
    case (.drop, .done):
      applied = nil
      activeEpoch = nil
      copy = nil
      due = wanted == nil ? nil : now
      return false
    case (.assign(let assignment), .done(let status)) where assignment.replica.placing == .zero:
      applied = nil
      activeEpoch = nil
      if copy?.isUnverified == true {
        copy?.verify(parkedAt: status?.position ?? .zero)
        due = now
      }
      return false
    case (_, .done(nil)): applied = nil
    case (.assign(let assignment), .done(let status?)):
      if applied?.assignment.epoch != assignment.epoch { progress = LeaderProgress() }
      applied = (assignment, status.position)
      guard !hasStatusFailed else {
        due = now
        return false
      }
      note(status, at: now, context)
    case (.status, .done(let status?)):
      hasStatusFailed = false
      note(status, at: now, context)
    }
    let isWatched = context.isProbed || wanted?.isWatched == true
    if isWatched || isRefreshing || report?.problem != nil || !isUsable {
      callAgain(
        after: pauses(among: context.waiting, hasMoved: report?.position != before?.position),
        at: now)
    } else if progress.isWaiting {
      let step = min((context.stallLimit ?? HostTime.stall) / 3, HostTime.outstandingPause)
      due = due ?? now + max(step, HostTime.share * context.waiting)
    } else if isNew {
      callAgain(after: HostTime.slowPauses, at: now)
    }
    // The control plane ignores reports while a shard is dropped or withheld.
    if case .assign = call, isWatched || isReportedAgain { return true }
    return isWatched ? report != before : report?.hasSameHealth(as: before) == false
  }

  /// With more replicas that are not at rest, none is asked for its status in haste.
  private static let busyThreshold = 64

  private func pauses(among waiting: Int, hasMoved: Bool) -> ClosedRange<Duration> {
    let isUrgent = wanted?.isUrgent == true
    guard waiting > Self.busyThreshold else {
      return isUrgent ? HostTime.urgentPauses : HostTime.usualPauses
    }
    let longest = max(HostTime.usualPauses.upperBound, hasMoved ? .zero : HostTime.share * waiting)
    // An assignment is mostly carried out at once, or not for long.
    return (isUrgent ? min(max(pause * 4, HostTime.crowdedPause), longest) : longest)...longest
  }

  private mutating func callAgain(after pauses: ClosedRange<Duration>, at now: Instant) {
    pause = min(max(pause * 2, pauses.lowerBound), pauses.upperBound)
    due = due ?? now + pause
  }

  /// Notes that the engine has not carried out the wanted assignment.
  mutating func fail(_ reason: String) {
    report = wanted.map {
      ReplicaReport(shard: $0.shard, revision: $0.revision, placing: Placing(of: $0.replica))
    }
    report?.problem = reason.cut(to: Self.problemLength)
  }

  mutating func reportToSend(at now: Instant) -> ReplicaReport? {
    let before = trouble.take()
    guard var report, report.position == nil || !report.behind.isEmpty else { return report }
    let hasFailed = report.position == nil
    let isSame = before?.hasFailed == hasFailed && before?.behind == report.behind
    let since = isSame ? before?.since ?? now : now
    trouble = (hasFailed, report.behind, since)
    report.troubledFor = now - since
    return report
  }

  /// Notes that a call or a sync takes too long.
  mutating func giveUpWaiting() {
    fail("the engine or its disk does not answer")
    report?.stall = .silent
  }

  private static let problemLength = ByteCount(256)

  private mutating func note(_ status: ShardStatus, at now: Instant, _ context: Context) {
    guard let (assignment, written) = applied else { return }
    var new = ReplicaReport(
      shard: assignment.shard, revision: assignment.revision,
      placing: Placing(of: assignment.replica))
    new.position = status.position
    // An entry of an earlier epoch can be overwritten even on a majority (Raft §5.4.2).
    new.isConfirmed =
      assignment.duty == .lead && status.acknowledged >= written
      && written.epoch == assignment.epoch
    new.problem = status.objection?.cut(to: Self.problemLength)
    new.election = status.election
    new.splitRefusal = status.splitRefusal?.cut(to: Self.problemLength)
    if isGranted, assignment.duty == .lead {
      progress.note(status, under: assignment, at: now)
      if progress.isStalled(for: context.stallLimit, at: now) {
        new.stall = context.isProven ? .unacknowledged : .unproven
      } else {
        new.behind = progress.votersBehind(at: now)
      }
    }
    report = new
    guard isGranted else { return }
    if let damage = status.damage { copy?.lose(damage) } else { copy?.note(status.position) }
    if let loss = copy?.loss { fail(loss.reason) }
  }
}
