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

  /// nil if the copy is to be dropped.
  var wanted: ShardAssignment?
  /// The assignment that the engine has carried out last, and its position then.
  private var applied: (assignment: ShardAssignment, position: ReplicaPosition)?
  /// The highest epoch that the copy is known to belong to; zero without a copy.
  var epoch = PlacementEpoch.zero
  private(set) var running: (call: EngineCall, since: Instant)?
  private(set) var report: ReplicaReport?
  /// When to call the engine next, unless the assignment changes.
  private(set) var due: Instant?
  private var pause = Duration.zero
  private var isRefreshing = false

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

  mutating func beginCall(for shard: ShardKey, at now: Instant) -> EngineCall? {
    guard running == nil, let due, due <= now else { return nil }
    var call = EngineCall.drop(shard)
    // The copy may be of a table that was dropped, and created again with the same id.
    if let wanted, epoch == .zero || epoch.index >= wanted.tableCreated {
      call = wanted == applied?.assignment ? .status(shard) : .assign(wanted)
      epoch = max(epoch, wanted.epoch)
    }
    running = (call, now)
    self.due = nil
    isRefreshing = false
    return call
  }

  /// - Parameters:
  ///   - isProbed: Whether the position is wanted although the shard is at rest.
  ///   - isBusy: Whether many other replicas wait for the engine.
  /// - Returns: Whether the control plane needs the report.
  mutating func finish(
    _ outcome: EngineCall.Outcome, at now: Instant, isProbed: Bool, isBusy: Bool
  ) -> Bool {
    guard let call = running.take()?.call else { return false }
    let before = report
    switch (call, outcome) {
    case (_, .failed(let reason)):
      applied = nil
      fail(reason)
      pause = min(max(pause * 2, .milliseconds(100)), .seconds(5))
      due = due ?? now + pause
      return report != before
    case (.drop, .done), (_, .done(nil)):
      applied = nil
      report = nil
      epoch = .zero
      due = wanted == nil ? nil : now
      return false
    case (.assign(let assignment), .done(let status?)):
      applied = (assignment, status.position)
      note(status)
    case (.status, .done(let status?)): note(status)
    }
    let isWatched = isProbed || wanted?.isWatched == true
    if isWatched || isRefreshing || report?.problem != nil {
      let isHurried = wanted?.isUrgent == true && !isBusy
      let shortest = Duration.milliseconds(isHurried ? 2 : 10)
      let longest = Duration.milliseconds(isHurried ? 50 : 250)
      pause = min(max(pause * 2, shortest), longest)
      due = due ?? now + pause
    }
    if case .assign = call, isWatched { return true }
    return isWatched
      ? report != before
      : report?.problem != before?.problem || report?.election != before?.election
  }

  /// Whether nothing is left of it.
  var isGone: Bool { wanted == nil && running == nil && due == nil }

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
    report = new
  }
}
