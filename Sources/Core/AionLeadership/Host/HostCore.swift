package import AionModel

/// The decisions of a host, which is our code on a node of the database: which requests to send,
/// which calls of the engine to make, and which leases it holds. It reads no clock.
///
/// To replace a leader, the control plane *seals* the shard: its replicas must refuse the old
/// leader, and report their positions. It elects by those reports, so a report must stay true. A
/// host therefore reports a position only after the engine has put the seal in force. Its lease
/// counts from *sending* a request, so it ends before the control plane thinks so.
///
/// One request waits at the server for changes. Reports go in a second request, so that they need
/// not wait for the first to return.
package struct HostCore: Sendable {
  package typealias Instant = ContinuousClock.Instant

  package private(set) var lease = AgentLease()
  /// The version of the assignments; zero before the first ones.
  package private(set) var version = LogIndex.zero
  package private(set) var awaitsConfirmation = false
  /// Whether no copy is created behind the list for a restore. A basic host lacks this
  /// rule, so the simulator turns it off for those.
  package var keepsItsListTrue = true
  /// As in `ShardHost.Configuration`.
  package var stallLimit: Duration? = HostTime.stall
  package var statusLimit: Duration?
  var template: HostRequest
  var replicas: [ShardKey: HostedReplica] = [:]
  private var agenda = Agenda()
  private var rota = StatusRota()
  private var sizes = SizeReports()
  private var activities = ActivityReports()
  private var hasAcknowledgedWrites = false
  var unsent: Set<ShardKey> = []
  var stored: (replicas: [HeldCopy], isSent: Bool)?
  private(set) var orphans: Set<ShardKey> = []
  private(set) var condemned: Set<ShardKey> = []
  private(set) var opening: Set<ShardKey> = []
  var writes: InventoryWrites
  /// The last request from before the host has heard of a restore. The old group may answer it.
  private var lastToOldGroup: UInt64 = 0
  private var probed: [NodeID] = []
  private var inFlight: [(request: HostRequest, sent: Instant)] = []
  /// After a request has failed: when to send the next one.
  private var retry: Instant?
  private var hasNews = false
  private(set) var hasEnded = false

  private var timeToLive: Duration { template.heartbeat.timeToLive.duration }

  var isGranted: Bool { template.leadership == .granted }
  var mark: ClusterMark? { template.inventory?.mark }

  /// - Parameter request: Names the node, its process and its disk.
  package init(_ request: HostRequest, holding copies: [StoredReplica], inventory: Inventory) {
    template = request
    writes = InventoryWrites(after: inventory)
    var summary = HostRequest.InventorySummary()
    summary.mark = inventory.mark
    summary.stamp = inventory.stamp
    let found = Dictionary(copies.map { ($0.shard, $0) }) { $1 }
    for key in Set(found.keys).union(inventory.entries.keys) {
      let replica = HostedReplica(saved: inventory.entries[key], as: found[key], on: request)
      replicas[key] = replica
      if replica.isOpening { opening.insert(key) }
      let epoch = isGranted ? found[key]?.position.epoch.index : nil
      summary.highest = max(summary.highest, replica.saved?.version ?? .zero, epoch ?? .zero)
    }
    template.inventory = summary
    template.bringsReplicas = !replicas.isEmpty
  }

  /// The epoch whose leader may read from its own copy of the shard; nil without a lease.
  ///
  /// It goes by the wanted assignment, not by the one that the engine has carried out. So a seal
  /// ends the lease even while the engine hangs, as `HostRequest.known` promises.
  package func leaseEpoch(of shard: ShardKey, at now: Instant) -> PlacementEpoch? {
    guard let wanted = replicas[shard]?.wanted, wanted.duty == .lead,
      replicas[shard]?.copy?.loss == nil, isGranted, !hasEnded, lease.validFor(at: now) > .zero
    else { return nil }
    return wanted.epoch
  }

  package var hasReplicas: Bool { !replicas.isEmpty }
  /// The shards that would pause if the process ended now.
  package var leaderCount: Int {
    replicas.values.count { $0.wanted.map { $0.duty != .follow && $0.voters.count > 1 } ?? false }
  }

  /// The next requests carry it.
  package mutating func note(_ space: DiskSpace?) { template.space = space }

  /// Asks the control plane to move the leaders away.
  package mutating func leave() {
    template.isLeaving = true
    hasNews = true
  }

  /// Gives up all leases, for ever.
  ///
  /// - Returns: The request that tells the control plane.
  package mutating func end() -> HostRequest {
    hasEnded = true
    var goodbye = template
    goodbye.heartbeat.isGoodbye = true
    return goodbye
  }

  /// When `takeRequests` or `takeCalls` may have something again without another input.
  package var nextWake: Instant? {
    guard !hasEnded, lease.standing?.isFinal != true else { return nil }
    let nextRequest = inFlight.allSatisfy(\.request.waits) ? retry ?? activities.next : nil
    return [agenda.next, rota.next, writes.nextSave, nextRequest].compactMap(\.self).min()
  }
}

// MARK: - Requests

extension HostCore {
  package mutating func takeRequests(at now: Instant) -> [HostRequest] {
    guard !hasEnded, lease.standing?.isFinal != true, retry ?? now <= now else { return [] }
    let isInTouch = retry == nil && lease.standing != nil
    var requests: [HostRequest] = []
    let hasReports =
      hasNews || !unsent.isEmpty || stored?.isSent == false || activities.isDue(at: now)
    if !inFlight.contains(where: { !$0.request.waits }), !isInTouch || hasReports {
      var request = nextRequest()
      request.activities = activities.take(at: now)
      // By its report, the control plane sees whether a busy leader serves.
      unsent.formUnion(request.activities.keys)
      let keys = unsent.sorted().prefix(HostRequest.reportLimit)
      request.reports = keys.compactMap { replicas[$0]?.reportToSend(at: now) }
      request.stored = stored?.isSent == false ? stored?.replicas : nil
      unsent.subtract(keys)
      stored = stored.map { ($0.replicas, true) }
      hasNews = false
      requests.append(request)
    }
    if isInTouch, !inFlight.contains(where: \.request.waits) {
      var request = nextRequest()
      request.waits = true
      sizes.add(to: &request)
      requests.append(request)
    }
    inFlight += requests.map { ($0, now) }
    return requests
  }

  private mutating func nextRequest() -> HostRequest {
    template.sequence += 1
    template.known = version
    let unassigned = orphans.count + condemned.count
    template.inventory?.unassigned = unassigned
    template.heartbeat.registration = lease.registration
    return template
  }

  /// The request was not answered. It may have arrived all the same.
  package mutating func fail(request sequence: UInt64, at now: Instant) {
    guard let request = takeInFlight(sequence)?.request else { return }
    unsent.formUnion(request.reports.lazy.map(\.shard))
    if request.stored != nil { stored?.isSent = false }
    sizes.finish(request, with: nil)
    retry = now + HostTime.retryPause(ttl: timeToLive)
  }

  /// Takes the assignments first, and only then extends the lease: they may revoke a grant.
  package mutating func handle(_ answer: HostAnswer, request sequence: UInt64, at now: Instant) {
    // A late answer of the old group would change the facts that the host has listed.
    guard sequence > lastToOldGroup || answer.version == .zero else {
      return fail(request: sequence, at: now)
    }
    guard let (request, sent) = takeInFlight(sequence) else { return }
    if answer.awaitsConfirmation, !awaitsConfirmation { lastToOldGroup = template.sequence }
    guard case .live = answer.heartbeat.standing else {
      lease.handle(answer.heartbeat, sent: sent)
      unsent.formUnion(request.reports.lazy.map(\.shard))
      sizes.finish(request, with: nil)
      retry = now + HostTime.longestWait(ttl: timeToLive)
      return
    }
    retry = nil
    sizes.finish(request, with: answer)
    if answer.heartbeat.registration != lease.registration { stored?.isSent = false }
    // Answers can overtake each other. An older one could bring back a revoked grant, and changes
    // since a version that the host lacks could omit a seal.
    if answer.version > version, answer.since ?? .zero <= version { take(answer, at: now) }
    if answer.version == version {
      delete(answer.deletions, at: now)
      stop(answer.stops ?? [], at: now)
    }
    if isGranted, answer.featureLevel >= .seesRollbacks, mark != nil,
      let registration = answer.heartbeat.registration
    {
      writes.raiseStamp(as: registration, every: timeToLive, at: now)
    }
    lease.handle(answer.heartbeat, sent: sent)
    // Without assignments that the host could take, the answer vouches for no grant.
    if answer.version == .zero || answer.version > version { lease.relinquish() }
    guard answer.awaitsConfirmation || answer.version >= version else { return }
    awaitsConfirmation = answer.awaitsConfirmation
    probed = answer.probed
    guard answer.round != template.round || answer.since == nil && !awaitsConfirmation else {
      return
    }
    template.round = answer.round
    stored = nil
    for (key, replica) in replicas where replica.wanted != nil {
      let isWatched = replica.wanted?.isWatched == true || isProbed(replica)
      if isWatched { refresh(key, at: now) }
      if isWatched || replica.isReportedAgain { unsent.insert(key) }
    }
  }

  private mutating func takeInFlight(_ sequence: UInt64) -> (request: HostRequest, sent: Instant)? {
    inFlight.firstIndex { $0.request.sequence == sequence }.map { inFlight.remove(at: $0) }
  }

  private mutating func take(_ answer: HostAnswer, at now: Instant) {
    version = answer.version
    template.bringsReplicas = false
    if let new = answer.mark { template.inventory?.mark = new }
    let removed = Set(answer.removed)
    let omitted =
      answer.since == nil
      ? Set(replicas.keys).subtracting(answer.assignments.lazy.map(\.shard)) : []
    for key in removed.union(omitted) {
      guard let replica = replicas[key] else { continue }
      // The end of an assignment is evidence. That a catalog does not list a copy is none.
      if mark == nil || removed.contains(key) && !replica.isOrphan {
        replicas[key]?.copy?.condemn()
      }
      replicas[key]?.goesOn = answer.stops != nil && (replica.isUsable || replica.goesOn)
      replicas[key]?.want(nil, at: now)
      rota.set(key, to: nil)
      sizes.note(nil, of: key)
      activities.beginAgain(key)
      review(key, at: now)
    }
    let fresh = HostedReplica(isGranted: isGranted)
    for assignment in answer.assignments {
      if replicas[assignment.shard]?.wanted?.hasSameWork(as: assignment) == false {
        activities.beginAgain(assignment.shard)
      }
      replicas[assignment.shard, default: fresh].want(assignment, at: now)
      rota.set(assignment.shard, to: assignment.duty)
      sizes.note(nil, of: assignment.shard)
      review(assignment.shard, at: now)
    }
  }

  private mutating func delete(_ listed: [ShardKey: LogIndex], at now: Instant) {
    for (key, version) in listed
    where orphans.contains(key) && replicas[key]?.copy?.entry.version == version {
      replicas[key]?.copy?.condemn()
      replicas[key]?.refresh(at: now)
      review(key, at: now)
    }
  }

  private mutating func stop(_ keys: [ShardKey], at now: Instant) {
    for key in keys where replicas[key]?.goesOn == true {
      replicas[key]?.goesOn = false
      replicas[key]?.refresh(at: now)
      review(key, at: now)
    }
  }

  /// Follows every change of a replica.
  mutating func review(_ key: ShardKey, at now: Instant) {
    guard var replica = replicas.removeValue(forKey: key) else { return }
    if replica.review(in: version, hasEvidence: mark != nil) { unsent.insert(key) }
    if let sibling = replica.waitingSibling.take() { agenda.set(sibling, to: now, now: now) }
    if replica.copy?.entry != replica.saved { writes.unsaved.insert(key) }
    if replica.isOrphan != orphans.contains(key) {
      orphans.formSymmetricDifference([key])
      stored = nil
    }
    if replica.isCondemned { condemned.insert(key) } else { condemned.remove(key) }
    if !replica.isOpening { opening.remove(key) }
    if !replica.isGone { replicas[key] = replica }
    agenda.set(key, to: replica.due ?? replica.waitingSince, now: now)
  }

  private func isProbed(_ replica: HostedReplica) -> Bool {
    !probed.isEmpty && replica.wanted?.voters.contains { probed.contains($0.node) } == true
  }
}

// MARK: - The engine

extension HostCore {
  package mutating func takeCalls(at now: Instant) -> [EngineCall] {
    var calls: [EngineCall] = []
    for key in hasEnded ? [] : rota.take(at: now) {
      if replicas[key]?.beginRoutineCall(for: key, at: now) == true {
        calls.append(.status(key))
        agenda.set(key, to: now + (statusLimit ?? timeToLive), now: now)
      } else if replicas[key]?.isAtRest == true {
        refresh(key, at: now)
      }
    }
    for key in hasEnded ? [] : agenda.take(at: now) {
      if isFrozen, replicas[key]?.awaitsCreation == true {
        agenda.set(key, to: now + HostTime.frozenPause, now: now)
        continue
      }
      if let origin = replicas[key]?.pendingOrigin, let source = replicas[origin]?.copy {
        if source.isUnverified || source.isOpening {
          replicas[origin]?.waitingSibling = key
          continue
        }
        if source.loss != nil { inheritLoss(of: key, at: now) }
      }
      guard var replica = replicas.removeValue(forKey: key) else { continue }
      if let call = replica.beginCall(for: key, on: template.node, at: now) { calls.append(call) }
      var next = replica.due
      // A save may have ended since the caller has read its clock. Its call is then still due.
      if let since = replica.waitingSince, next == nil || replica.isInCall {
        let end = since + (replica.isAskedForStatus ? statusLimit ?? timeToLive : timeToLive)
        next = now < end ? end : nil
        if next == nil,
          replica.report?.stall != .silent || replica.report?.revision != replica.wanted?.revision
        {
          replica.giveUpWaiting()
          unsent.insert(key)
        }
      }
      replicas[key] = consume replica
      agenda.set(key, to: next, now: now)
    }
    return calls
  }

  /// A split has counted on this node to derive the new shard. If it cannot, its empty copy must
  /// not count either.
  private mutating func inheritLoss(of key: ShardKey, at now: Instant) {
    replicas[key]?.copy?.lose("the copy that it is split from is lost")
    review(key, at: now)
  }

  package mutating func finish(_ shard: ShardKey, _ outcome: EngineCall.Outcome, at now: Instant) {
    guard var replica = replicas.removeValue(forKey: shard) else { return }
    if replica.showsAcknowledgedWrites(outcome) { hasAcknowledgedWrites = true }
    if case .done(let status?) = outcome, replica.wanted?.duty == .lead {
      sizes.note(status.size, of: shard)
    }
    let context = HostedReplica.Context(
      isProbed: isProbed(replica), waiting: agenda.count,
      stallLimit: stallLimit, isProven: hasAcknowledgedWrites)
    let routine = replica.isAskedForStatus && replica.isUsable ? replica.copy?.entry.state : nil
    if replica.finish(outcome, at: now, context) { unsent.insert(shard) }
    // Most calls only confirm that all is well, and a review costs more than such a call.
    let needsReview = routine == nil || routine != replica.copy?.entry.state
    replica.isWell = !needsReview && replica.isAtRest
    if !needsReview { agenda.set(shard, to: replica.due, now: now) }
    replicas[shard] = consume replica
    if needsReview { review(shard, at: now) }
  }

  /// The engine says that the status of a replica has changed.
  package mutating func refresh(_ shard: ShardKey, at now: Instant) {
    guard replicas[shard]?.wanted != nil else { return }
    replicas[shard]?.refresh(at: now)
    agenda.set(shard, to: now, now: now)
  }

  /// - Returns: Whether the engine is to be asked for it.
  package mutating func noteNewPosition(of shard: ShardKey, at now: Instant) -> Bool {
    guard replicas[shard]?.takePush() == true else { return false }
    refresh(shard, at: now)
    return true
  }

  /// The engine reports progress of a replica, also while a call runs.
  package mutating func note(_ activity: ShardActivity, of shard: ShardKey) {
    if replicas[shard]?.wanted != nil { activities.note(activity, of: shard) }
  }
}

// MARK: - Invariants

extension HostCore {
  /// Takes time for all replicas.
  package func checkInvariants() {
    let waiting = inFlight.count(where: \.request.waits)
    precondition(waiting <= 1, "\(waiting) requests wait")
    precondition(inFlight.count <= waiting + 1, "\(inFlight.count - waiting) requests report")
    precondition(template.known <= version, "version \(version) fell below \(template.known)")
    for (key, replica) in replicas {
      guard let wanted = replica.wanted else { continue }
      precondition(wanted.replica.node == template.node, "\(key) is for \(wanted.replica.node)")
      precondition(wanted.epoch.index <= version, "epoch \(wanted.epoch) passed \(version)")
      precondition(wanted.duty == .follow || wanted.leader == template.node, "\(key) has 2 leaders")
    }
  }
}
