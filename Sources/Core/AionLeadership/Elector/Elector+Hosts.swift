package import AionCatalog
package import AionModel

extension Elector {
  /// Notes a request that is answered with a lease, and its reports.
  ///
  /// - Parameter arrival: When it arrived. The lease ends a time to live later at most.
  package mutating func handle(
    _ request: HostRequest, as registration: Registration, arrival: Instant, now: Instant
  ) {
    let node = request.node
    let contact = hosts.note(
      request, as: registration, in: state, isStopping: stops.reserved.contains(node),
      arrival: arrival,
      now: now)
    if contact.continuesRestartLoop { backlog.addShards(on: node, .noteRestartLoop) }
    if contact.hasTakenAssignments { tracker.noteWord(of: node) }
    if contact.beginsToLeave {
      stops.noteShutdown(of: node, at: now)
      backlog.addShards(on: node, .skipFollowers)
    }
    if let copies = contact.listedCopies {
      upkeep.note(copies, on: node, by: registration, in: state)
    }
    if contact.concernsFormerLeaders { interim.outdate() }
    guard contact.hasNewestReports else { return }
    for report in request.reports {
      guard let shard = state.hostedShard(report.shard), shard.replica(on: node) != nil else {
        continue
      }
      var last = TrackedShard.LastReport(report, from: node, as: registration, at: now)
      last.earlier = max(.zero, report.troubledFor - (now - start))
      let lag = rules.catchUpLag
      func add(to tracked: inout TrackedShard) {
        tracked.add(last, isLeader: node == shard.leader.node, lag: lag, at: now)
      }
      if !report.isUnusual, isOnlyProbed(shard) {
        tracker.amend(shard.key, add)
      } else {
        track(shard, at: now, add)
      }
    }
    noteProgress(in: request, by: registration, at: now)
  }

  /// Whether no new position can give the shard a step, so that it needs no judgement.
  private func isOnlyProbed(_ shard: HostedShard) -> Bool {
    guard !stops.probed.isEmpty, shard.kind == .granted, !shard.isWatched, shard.record.home == nil,
      shard.voters.contains(where: { stops.probed.contains($0.node) }),
      !isLeaving(shard.leader.node) || window.holdsBack(shard)
    else { return false }
    return tracker.shards.read(shard.key) { !$0.hasComplaints && $0.unconfirmedSince == nil }
      == true
  }

  /// Whether the answer would tell the host something new.
  package func hasNews(for request: HostRequest) -> Bool {
    guard let tracked = hosts.nodes[request.node], request.round == hosts.round else { return true }
    guard !state.awaitsConfirmation, !state.needsList(of: request.node) else { return false }
    return tracked.process?.known ?? .zero < tracked.floor || !tracked.changed.isEmpty
  }

  /// - Parameter heartbeat: The answer to the request's heartbeat.
  /// - Returns: Nil if the host needs all its assignments, and the census has not come yet.
  package func answer(to request: HostRequest, with heartbeat: HeartbeatAnswer) -> AnswerDraft? {
    var answer = HostAnswer(heartbeat)
    guard case .live = heartbeat.standing, let tracked = hosts.nodes[request.node] else {
      return AnswerDraft(answer)
    }
    answer.featureLevel = state.featureLevel
    answer.round = hosts.round
    answer.probed = stops.probed
    answer.awaitsConfirmation = state.awaitsConfirmation || state.needsList(of: request.node)
    guard !answer.awaitsConfirmation else { return AnswerDraft(answer) }
    // Another process may have registered while the request waited. Its grants are not for this
    // one.
    guard let process = tracked.process,
      process.registration == heartbeat.registration.map(Registration.init(at:)),
      state.hostProcess(of: request.node) == process.registration
    else { return AnswerDraft(answer) }
    answer.version = state.applied
    answer.since = process.known < tracked.floor ? nil : process.known
    answer.mark = mark(for: request.node)
    if state.cluster.restored > .zero { answer.stops = [] }
    let stored = process.traits.hasInventory ? process.stored ?? [] : []
    guard answer.since != nil else {
      return backlog.index.map {
        AnswerDraft(answer, of: .all($0[request.node]), stored, on: request.node, in: state)
      }
    }
    guard !tracked.changed.isEmpty || !stored.isEmpty else { return AnswerDraft(answer) }
    return AnswerDraft(answer, of: .changed(tracked.changed), stored, on: request.node, in: state)
  }
}
