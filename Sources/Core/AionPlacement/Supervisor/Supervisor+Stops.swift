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
    var stage = Stage.due

    /// A full check takes time for all shards on the nodes. It is repeated only once the findings
    /// of the last one have gone, or at the deadline.
    enum Stage: Sendable {
      case due
      /// A job or the proposal is under way.
      case running
      case hindered(by: ArraySlice<ShardKey>)
      /// The nodes also lead so many recorded shards.
      case handingOver(beside: Int)
    }

    func nextCheck(after now: Instant) -> Instant? {
      switch stage {
      case .due: now
      case .running: nil
      case .hindered, .handingOver: deadline
      }
    }

    fileprivate func leaders(in state: ClusterSnapshot) -> Int {
      nodes.reduce(0) { $0 + state.replicaCounts(on: $1).leaders }
    }

    fileprivate mutating func note(leadersLeft count: Int, at now: Instant) {
      if count < leadersLeft { deadline = min(now + Supervisor.stopTimeout, lastDeadline) }
      leadersLeft = count
    }
  }

  /// How long a request waits for the reports, and for the next leader to move.
  fileprivate static let stopTimeout = Duration.seconds(2)
  /// A few shards that are spread over all obstacles tell whether a full check is worth its time.
  private static let stopSample = 32

  mutating func beginStop(
    _ id: RequestID, of nodes: [NodeID], for limit: TimeToLive, by origin: ChangeOrigin?
  ) {
    if let node = nodes.first(where: { state.host(of: $0) == nil }) {
      let error = state.node(node) == nil ? .unknownNode(node) : Refusals.noHost(node)
      return answer(id, .failure(error))
    }
    stops[id] = PendingStop(
      nodes: nodes, limit: limit, origin: origin, deadline: now + Self.stopTimeout,
      lastDeadline: now + Self.stopTimeout * 3)
  }

  mutating func checkStopIfDue(_ id: RequestID) {
    guard var stop = stops[id] else { return }
    defer { stops[id] = stop }
    switch stop.stage {
    case .due: break
    case .running: return
    case .hindered(let keys):
      let left = keys.drop {
        watch.elector.obstacles(toStopOf: stop.nodes, among: [$0], at: now).isEmpty
      }
      stop.stage = .hindered(by: left)
      guard left.isEmpty || now >= stop.deadline else { return }
    case .handingOver(let recorded):
      stop.note(leadersLeft: stop.leaders(in: state) - recorded, at: now)
      guard stop.leadersLeft <= 0 || now >= stop.deadline else { return }
    }
    stop.stage = .running
    if !stop.isReserved { watch.elector.probe(stop.nodes, at: now) }
    startJob(for: id) { [state, now, stop] elector in
      if stop.isReserved {
        let hosted = elector.leaderCount(on: stop.nodes)
        return .leadersLeft(hosted, recorded: stop.leaders(in: state) - hosted)
      }
      let obstacles = elector.obstacles(toStopOf: stop.nodes, at: now)
      return .obstacles(obstacles, beside: state.stoppingNodes())
    }
  }

  /// Two stops that are each safe may not be safe together. So the command names the other stops
  /// that the check has counted, and is refused if there are more by then.
  mutating func reserve(_ id: RequestID, _ obstacles: [StopObstacle], beside others: [NodeID]) {
    guard let stop = stops[id] else { return }
    guard obstacles.isEmpty else {
      let shown = obstacles.prefix(10).map { "\($0.shard) (\($0.reason))" }.joined(separator: ", ")
      let more = obstacles.count > 10 ? " and \(obstacles.count - 10) more" : ""
      let sample = stride(from: 0, to: obstacles.count, by: obstacles.count / Self.stopSample + 1)
      return wait(
        id, .hindered(by: sample.map { obstacles[$0].shard }[...]),
        orRefuse: "no caught-up majority would stay of \(state.withTableNames(shown))\(more)")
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
    stop.stage = .due
    stops[id] = stop
  }

  mutating func finishStop(_ id: RequestID, leadersLeft count: Int, beside recorded: Int) {
    guard var stop = stops[id] else { return }
    stop.note(leadersLeft: count, at: now)
    stops[id] = stop
    guard count > 0 else { return answer(id, .success(.stopReserved)) }
    wait(
      id, .handingOver(beside: recorded),
      orRefuse: "it is reserved, but \(count) of the leaders have not moved yet")
  }

  private mutating func wait(_ id: RequestID, _ stage: PendingStop.Stage, orRefuse reason: String) {
    guard let deadline = stops[id]?.deadline, now < deadline else {
      return answer(id, .failure(Refusals.cannotStop(reason)))
    }
    stops[id]?.stage = stage
  }
}
