package import AionModel

/// The decisions of a host: which requests to send, which calls of the engine to make, and which
/// leases it holds. It reads no clock.
///
/// One request waits for changes. Another one beside it carries reports as soon as there are any.
package struct HostCore: Sendable {
  package typealias Instant = ContinuousClock.Instant

  package private(set) var lease = AgentLease()
  /// The version of the assignments; zero before the first ones.
  package private(set) var version = LogIndex.zero
  package private(set) var awaitsConfirmation = false
  private var template: HostRequest
  private var replicas: [ShardKey: HostedReplica] = [:]
  private var agenda = Agenda()
  private var unsent: Set<ShardKey> = []
  private var stored: (replicas: [StoredReplica], isSent: Bool)?
  private var probed: [NodeID] = []
  private var inFlight: [(request: HostRequest, sent: Instant)] = []
  /// After a request has failed: when to send the next one.
  private var retry: Instant?
  private var hasNews = false
  private var hasEnded = false

  private var timeToLive: Duration { template.heartbeat.timeToLive.duration }

  /// - Parameter request: Names the node, its process and its disk.
  package init(_ request: HostRequest, holding copies: [StoredReplica]) {
    template = request
    template.bringsReplicas = !copies.isEmpty
    for copy in copies {
      replicas[copy.shard, default: HostedReplica()].epoch =
        request.leadership == .granted ? copy.position.epoch : .zero
    }
  }

  /// The epoch whose leader may read from its own copy of the shard; nil without a lease.
  ///
  /// It goes by the wanted assignment, not by the one that the engine has carried out. So a seal
  /// ends the lease even while the engine hangs, as `HostRequest.known` promises.
  package func leaseEpoch(of shard: ShardKey, at now: Instant) -> PlacementEpoch? {
    guard let wanted = replicas[shard]?.wanted, wanted.duty == .lead,
      template.leadership == .granted, !hasEnded, lease.validFor(at: now) > .zero
    else { return nil }
    return wanted.epoch
  }

  /// The shards that would pause if the process ended now.
  package var leaderCount: Int {
    replicas.values.count { $0.wanted.map { $0.duty != .follow && $0.voters.count > 1 } ?? false }
  }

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
    return [agenda.next, inFlight.allSatisfy(\.request.waits) ? retry : nil].compactMap(\.self)
      .min()
  }
}

// MARK: - Requests

extension HostCore {
  package mutating func takeRequests(at now: Instant) -> [HostRequest] {
    guard !hasEnded, lease.standing?.isFinal != true, retry ?? now <= now else { return [] }
    let isInTouch = retry == nil && lease.standing != nil
    var requests: [HostRequest] = []
    let hasReports = hasNews || !unsent.isEmpty || stored?.isSent == false
    if !inFlight.contains(where: { !$0.request.waits }), !isInTouch || hasReports {
      var request = nextRequest()
      let keys = unsent.sorted().prefix(HostRequest.reportLimit)
      request.reports = keys.compactMap { replicas[$0]?.report }
      request.stored = stored?.isSent == false ? stored?.replicas : nil
      unsent.subtract(keys)
      stored = stored.map { ($0.replicas, true) }
      hasNews = false
      requests.append(request)
    }
    if isInTouch, !inFlight.contains(where: \.request.waits) {
      var request = nextRequest()
      request.waits = true
      requests.append(request)
    }
    inFlight += requests.map { ($0, now) }
    return requests
  }

  private mutating func nextRequest() -> HostRequest {
    template.sequence += 1
    template.known = version
    template.heartbeat.registration = lease.registration
    return template
  }

  /// The request was not answered. It may have arrived all the same.
  package mutating func fail(request sequence: UInt64, at now: Instant) {
    guard let request = takeInFlight(sequence)?.request else { return }
    unsent.formUnion(request.reports.lazy.map(\.shard))
    if request.stored != nil { stored?.isSent = false }
    retry = now + min(timeToLive / 30, .milliseconds(100))
  }

  /// Takes the assignments first, and only then extends the lease: they may revoke a grant.
  package mutating func handle(_ answer: HostAnswer, request sequence: UInt64, at now: Instant) {
    guard let (request, sent) = takeInFlight(sequence) else { return }
    guard case .live = answer.heartbeat.standing else {
      lease.handle(answer.heartbeat, sent: sent)
      unsent.formUnion(request.reports.lazy.map(\.shard))
      retry = now + timeToLive / 4
      return
    }
    retry = nil
    if answer.heartbeat.registration != lease.registration { stored?.isSent = false }
    // Answers can overtake each other. An older one could bring back a revoked grant, and changes
    // since a version that the host lacks could omit a seal.
    if answer.version > version, answer.since ?? .zero <= version { take(answer, at: now) }
    lease.handle(answer.heartbeat, sent: sent)
    // Without assignments the answer vouches for no grant.
    if answer.version == .zero { lease.relinquish() }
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
      if isWatched || replica.report?.problem != nil || replica.report?.election != nil {
        unsent.insert(key)
      }
    }
  }

  private mutating func takeInFlight(_ sequence: UInt64) -> (request: HostRequest, sent: Instant)? {
    inFlight.firstIndex { $0.request.sequence == sequence }.map { inFlight.remove(at: $0) }
  }

  private mutating func take(_ answer: HostAnswer, at now: Instant) {
    version = answer.version
    template.bringsReplicas = false
    let removed =
      answer.since == nil
      ? Array(Set(replicas.keys).subtracting(answer.assignments.lazy.map(\.shard))) : answer.removed
    for key in removed where replicas[key] != nil {
      replicas[key]?.want(nil, at: now)
      agenda.set(key, to: now, now: now)
    }
    for assignment in answer.assignments {
      replicas[assignment.shard, default: HostedReplica()].want(assignment, at: now)
      agenda.set(assignment.shard, to: now, now: now)
    }
  }

  private func isProbed(_ replica: HostedReplica) -> Bool {
    !probed.isEmpty && replica.wanted?.voters.contains { probed.contains($0.node) } == true
  }
}

// MARK: - The engine

extension HostCore {
  private static let silence = "the engine does not answer"
  /// With more replicas that are not at rest, none is asked for its status in haste.
  private static let busyThreshold = 64

  package mutating func takeCalls(at now: Instant) -> [EngineCall] {
    var calls: [EngineCall] = []
    for key in hasEnded ? [] : agenda.take(at: now) {
      if let call = replicas[key]?.beginCall(for: key, at: now) { calls.append(call) }
      var next = replicas[key]?.due
      if let since = replicas[key]?.running?.since {
        next = now < since + timeToLive ? since + timeToLive : nil
        if next == nil, replicas[key]?.report?.problem != Self.silence {
          replicas[key]?.fail(Self.silence)
          unsent.insert(key)
        }
      }
      agenda.set(key, to: next, now: now)
    }
    return calls
  }

  package mutating func finish(_ shard: ShardKey, _ outcome: EngineCall.Outcome, at now: Instant) {
    guard var replica = replicas[shard] else { return }
    let isBusy = agenda.count > Self.busyThreshold
    if replica.finish(outcome, at: now, isProbed: isProbed(replica), isBusy: isBusy) {
      unsent.insert(shard)
    }
    replicas[shard] = replica.isGone ? nil : replica
    agenda.set(shard, to: replica.due, now: now)
  }

  /// The engine says that the status of a replica has changed.
  package mutating func refresh(_ shard: ShardKey, at now: Instant) {
    guard replicas[shard]?.wanted != nil else { return }
    replicas[shard]?.refresh(at: now)
    agenda.set(shard, to: now, now: now)
  }

  /// Whether the control plane needs the engine's list of copies.
  package var needsStoredReplicas: Bool { awaitsConfirmation && stored == nil }

  package mutating func note(stored replicas: [StoredReplica]) { stored = (replicas, false) }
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
