import AionCatalog
import AionLeadership
import AionModel

extension Supervisor {
  /// A stop is checked, then reserved, and answered once the leaders have left its nodes.
  struct PendingStop: Sendable {
    let nodes: [NodeID]
    let limit: TimeToLive
    let origin: ChangeOrigin?
    var isReserved = false
    var deadline: Instant
    /// Well before a client stops waiting, so that it learns how far the stop has come.
    let lastDeadline: Instant
    var leadersLeft = Int.max
    /// Nil while a job or the proposal is under way.
    var nextCheck: Instant?
  }

  /// How long a request waits for the reports, and for the next leader to move.
  private static let stopTimeout = Duration.seconds(2)
  private static let stopCheckInterval = Duration.milliseconds(25)

  mutating func beginStop(
    _ id: RequestID, of nodes: [NodeID], for limit: TimeToLive, by origin: ChangeOrigin?
  ) {
    if let node = nodes.first(where: { state.host(of: $0) == nil }) {
      let error = state.node(node) == nil ? .unknownNode(node) : Refusals.noHost(node)
      return answer(id, .failure(error))
    }
    stops[id] = PendingStop(
      nodes: nodes, limit: limit, origin: origin, deadline: now + Self.stopTimeout,
      lastDeadline: now + Self.stopTimeout * 3, nextCheck: now)
  }

  mutating func checkStopIfDue(_ id: RequestID) {
    guard let stop = stops[id], let due = stop.nextCheck, due <= now else { return }
    stops[id]?.nextCheck = nil
    if !stop.isReserved { watch.elector.probe(stop.nodes, at: now) }
    let job = Job(request: id) { [elector = watch.elector, state, now] in
      let elector = elector.viewing(state, at: now)
      if stop.isReserved { return .leadersLeft(elector.leaderCount(on: stop.nodes)) }
      let obstacles = elector.obstacles(toStopOf: stop.nodes, at: now)
      return .obstacles(obstacles, beside: state.stoppingNodes())
    }
    output.jobs.append(job)
  }

  /// Two stops that are each safe may not be safe together. So the command names the other stops
  /// that the check has counted, and is refused if there are more by then.
  mutating func reserve(_ id: RequestID, _ obstacles: [StopObstacle], beside others: [NodeID]) {
    guard let stop = stops[id] else { return }
    guard obstacles.isEmpty else {
      let shown = obstacles.prefix(10).map { "\($0.shard) (\($0.reason))" }.joined(separator: ", ")
      let more = obstacles.count > 10 ? " and \(obstacles.count - 10) more" : ""
      return checkAgain(id, orRefuse: "no caught-up majority would stay of \(shown)\(more)")
    }
    var batch = CommandBatch(.reserveStop(stop.nodes, for: stop.limit, beside: others))
    batch.origin = stop.origin
    propose(batch, for: .request(id))
  }

  mutating func continueStop(_ id: RequestID, after outcome: BatchOutcome) {
    guard var stop = stops[id] else { return }
    if case .failure(let error) = outcome { return answer(id, .failure(error)) }
    stop.isReserved = true
    stop.deadline = now + Self.stopTimeout
    stop.nextCheck = now
    stops[id] = stop
  }

  mutating func finishStop(_ id: RequestID, leadersLeft count: Int) {
    guard var stop = stops[id] else { return }
    if count < stop.leadersLeft { stop.deadline = min(now + Self.stopTimeout, stop.lastDeadline) }
    stop.leadersLeft = count
    stops[id] = stop
    guard count > 0 else { return answer(id, .success(.stopReserved)) }
    checkAgain(id, orRefuse: "it is reserved, but \(count) of the leaders have not moved yet")
  }

  private mutating func checkAgain(_ id: RequestID, orRefuse reason: String) {
    guard let deadline = stops[id]?.deadline, now < deadline else {
      return answer(id, .failure(Refusals.cannotStop(reason)))
    }
    let next = now + Self.stopCheckInterval
    stops[id]?.nextCheck = next
  }
}
