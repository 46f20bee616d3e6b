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
  /// The assignment that the engine has carried out last, and its position then.
  private var applied: (assignment: ShardAssignment, position: ReplicaPosition)?
  /// The epoch of the assignment that the engine may have in force; nil if it has none, or is
  /// parked.
  private var activeEpoch: PlacementEpoch?
  private var running: EngineCall?
  /// Since when it waits for the engine, or for the inventory.
  private(set) var waitingSince: Instant?
  private(set) var report: ReplicaReport? {
    didSet { if report?.problem != nil || report?.election != nil { isReportedAgain = true } }
  }
  /// Whether it reports again in each round. That includes a problem or a claim that is over,
  /// because a late request may have brought it to a new leader of the control plane.
  private(set) var isReportedAgain = false
  /// When to call the engine next, unless the assignment changes.
  private(set) var due: Instant?
  private var pause = Duration.zero
  private var isRefreshing = false

  init(isGranted: Bool) { self.isGranted = isGranted }

  var isOrphan: Bool { copy.map { $0.fate == .kept && wanted.map($0.belongs) != true } ?? false }
  /// Whether the engine may carry out the assignment with this copy.
  var isUsable: Bool { copy?.fate == .kept && copy?.loss == nil && !isOrphan }
  var awaitsDerivation: Bool {
    wanted?.origin != nil && wanted?.isVoter == true && copy?.exists == false
  }
  /// Whether the next call may give the copy its first entries.
  var awaitsCreation: Bool { isNew && isUsable && running == nil && wanted != applied?.assignment }
  var isBeingCreated: Bool { if case .assign? = running { isNew } else { false } }
  private var isNew: Bool { isGranted && copy?.entry.state == .new }
  /// True until the inventory has forgotten the copy, too. A restart before that needs the evidence
  /// again.
  var isCondemned: Bool { copy.map { $0.fate != .kept } ?? (saved != nil) }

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
    due = now
    pause = .zero
  }

  /// Asks for the status soon, even if the engine is being asked now.
  mutating func refresh(at now: Instant) {
    due = now
    pause = .zero
    isRefreshing = running != nil
  }

  /// Brings the copy in line with the assignment.
  ///
  /// - Returns: Whether the control plane needs the report.
  mutating func review(in version: LogIndex, hasEvidence: Bool) -> Bool {
    guard let wanted else { return false }
    if copy == nil { copy = LocalCopy() }
    copy?.follow(wanted, of: version, hasEvidence: hasEvidence)
    guard let copy, copy.fate == .kept, !isUsable, !copy.mayRefill(as: wanted) else { return false }
    let before = report
    let loss = isOrphan ? nil : copy.loss
    fail(loss?.reason ?? "an orphan is in the way; see aionctl shards orphans")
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

  private mutating func nextCall(for shard: ShardKey, on node: NodeID) -> EngineCall? {
    guard let own = copy else { return nil }
    if own.fate != .kept || wanted.map(own.mayRefill) == true {
      copy?.fate = .beingDeleted
      return .drop(shard)
    }
    guard !needsSave else { return nil }
    guard isUsable, let wanted else {
      guard isGranted, let activeEpoch, let facts = own.entry.facts else { return nil }
      return .assign(
        .parking(shard, on: node, routing: facts.routing, range: facts.range, at: activeEpoch))
    }
    activeEpoch = wanted.epoch
    copy?.exists = true
    return wanted == applied?.assignment ? .status(shard) : .assign(wanted)
  }

  /// - Parameters:
  ///   - isProbed: Whether the position is wanted although the shard is at rest.
  ///   - isBusy: Whether many other replicas wait for the engine.
  /// - Returns: Whether the control plane needs the report.
  mutating func finish(
    _ outcome: EngineCall.Outcome, at now: Instant, isProbed: Bool, isBusy: Bool
  ) -> Bool {
    guard let call = running.take() else { return false }
    waitingSince = nil
    let before = report
    switch (call, outcome) {
    case (_, .failed(let reason)):
      applied = nil
      fail(reason)
      callAgain(after: Self.slowPauses, at: now)
      return report != before
    case (.drop, .done):
      applied = nil
      activeEpoch = nil
      copy = nil
      due = wanted == nil ? nil : now
      return false
    case (.assign(let assignment), .done) where assignment.replica.placing == .zero:
      applied = nil
      activeEpoch = nil
      return false
    case (_, .done(nil)): applied = nil
    case (.assign(let assignment), .done(let status?)):
      applied = (assignment, status.position)
      note(status)
    case (.status, .done(let status?)): note(status)
    }
    let isWatched = isProbed || wanted?.isWatched == true
    if isWatched || isRefreshing || report?.problem != nil || !isUsable {
      let isHurried = wanted?.isUrgent == true && !isBusy
      callAgain(after: isHurried ? Self.shortPauses : Self.usualPauses, at: now)
    } else if isNew {
      callAgain(after: Self.slowPauses, at: now)
    }
    // The control plane ignores reports while a shard is dropped or withheld.
    if case .assign = call, isWatched || report?.election != nil || report?.problem != nil {
      return true
    }
    return isWatched
      ? report != before
      : report?.problem != before?.problem || report?.election != before?.election
  }

  private static let shortPauses = Duration.milliseconds(2)...Duration.milliseconds(50)
  private static let usualPauses = Duration.milliseconds(10)...Duration.milliseconds(250)
  private static let slowPauses = Duration.milliseconds(100)...Duration.seconds(5)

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

  private static let problemLength = ByteCount(256)

  private mutating func note(_ status: ShardStatus) {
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
    report = new
    guard isGranted else { return }
    if let damage = status.damage { copy?.lose(damage) } else { copy?.note(status.position) }
    if let loss = copy?.loss { fail(loss.reason) }
  }
}
