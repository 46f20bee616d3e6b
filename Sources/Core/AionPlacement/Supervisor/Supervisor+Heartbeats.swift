import AionCatalog
import AionLeadership
package import AionModel

extension Supervisor {
  /// A heartbeat of an agent or a host, until its node's standing is known.
  struct Admission: Sendable {
    let heartbeat: Heartbeat
    var host: HostRequest?
    let arrival: Arrival
    /// One for a change, and one to check its result. More are needed only if others change the
    /// node at the same time.
    var attemptsLeft = 4
  }

  mutating func admit(_ id: RequestID, _ admission: Admission) {
    var admission = admission
    admission.attemptsLeft -= 1
    do throws(ClusterError) {
      switch try response(to: admission) {
      case .answer(let heartbeat): answer(id, admission, with: heartbeat)
      case .propose(let commands) where admission.attemptsLeft > 0:
        try checkTimeToLive(in: commands)
        admissions[id] = admission
        propose(CommandBatch(commands), for: .request(id))
      case .propose, .retry:
        let node = admission.heartbeat.node
        throw .other(
          sqlState: "40001",
          message: "the registration of \(node) keeps changing; send another heartbeat")
      }
    } catch {
      if case Refusals.rolledBackDisk = error {
        output.events.append(.oldDisk(admission.heartbeat.node))
      }
      answer(id, .failure(error))
    }
  }

  mutating func continueAdmission(_ id: RequestID, after outcome: BatchOutcome) {
    guard let admission = admissions.removeValue(forKey: id) else { return }
    let heartbeat = admission.heartbeat
    switch outcome {
    case .success(let applied)
    where [state.cluster.restored, state.diskEvidence(of: heartbeat.node).fork].contains(
      applied.index):
      output.events.append(.wentBack(heartbeat.node))
    case .success(let applied) where applied.hasChanges && heartbeat.isGoodbye:
      output.events.append(.departed(heartbeat.node))
      watch.makePassDue()
    case .success(let applied)
    where applied.hasChanges && state.node(heartbeat.node)?.registration?.agent == heartbeat.agent:
      output.events.append(.registered(heartbeat.node, endpoint: heartbeat.rpcEndpoint))
    // If the node was removed meanwhile, the next attempt says so.
    case .success, .failure(.unknownNode): break
    case .failure(let error): return answer(id, .failure(error))
    }
    admit(id, admission)
  }

  mutating func noteContact(by request: Request) {
    if case .heartbeat(let heartbeat) = request {
      watch.postponeExpiry(for: heartbeat, in: state, at: now)
    } else if case .host(let host) = request, watch.admits(host, in: state) {
      watch.postponeExpiry(for: host.heartbeat, in: state, at: now)
    }
  }

  /// Answers the request of the node that waits for news, if there is one.
  mutating func release(_ node: NodeID) {
    guard let own = held[node] else { return }
    answer(own)
  }

  mutating func answer(_ own: HeldRequests.Held) {
    guard let draft = watch.answer(to: own.request, with: own.heartbeat, in: state) else {
      held.remove(own.id)
      awaitingCensus[own.id] = own
      return
    }
    answer(own.id, .success(.host(draft)))
  }

  private mutating func response(
    to admission: Admission
  ) throws(ClusterError) -> ClusterWatch.Response {
    guard let request = admission.host else {
      return watch.respond(to: admission.heartbeat, arrival: admission.arrival, in: state)
    }
    return try watch.respond(to: request, arrival: admission.arrival, in: state, now: now)
  }

  private mutating func answer(
    _ id: RequestID, _ admission: Admission, with heartbeat: HeartbeatAnswer
  ) {
    switch heartbeat.standing {
    case .live, .departed: break
    case .heldDown, .superseded, .removed: output.events.append(.hopelessHeartbeat)
    }
    guard let request = admission.host else { return answer(id, .success(.heartbeat(heartbeat))) }
    let own = HeldRequests.Held(
      id: id, request: request, heartbeat: heartbeat, end: now + request.longestWait)
    guard request.waits, case .live = heartbeat.standing else { return answer(own) }
    if watch.elector.hasNews(for: request) {
      guard gathersUntil != nil else { return answer(own) }
      watch.elector.wake(request.node)
    }
    release(request.node)
    held.add(own)
  }

  /// A registered node keeps its time to live, even if a new leader's limits exclude it.
  private func checkTimeToLive(in commands: [Command]) throws(ClusterError) {
    guard case .registerNode(_, _, _, let asked, nil)? = commands.first,
      asked.duration < settings.minimumTimeToLive || asked.duration > settings.maximumTimeToLive
    else { return }
    let range = [settings.minimumTimeToLive, settings.maximumTimeToLive]
      .map { TimeToLive($0)?.description ?? "\($0)" }.joined(separator: " to ")
    throw .timeToLive(
      "\(asked)",
      allowed: "this server allows \(range); ask for such a time, or set nodes.minimum_ttl and "
        + "nodes.maximum_ttl")
  }
}

extension ClusterError {
  package static func timeToLive(_ asked: String, allowed: String) -> ClusterError {
    .other(sqlState: "22023", message: "a node's time to live cannot be \(asked): \(allowed)")
  }
}
