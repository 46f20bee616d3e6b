import AionCatalog
import AionCluster
import AionLeadership
import AionModel
import AionPlacement
import AionRPC
import Logging

#if HTTP
  import AionHTTP
#endif

extension ReplicaService: HostService {
  func answer(host request: HostRequest) async throws(ClusterError) -> HostAnswer {
    try await switchboard.watch.handle(request, under: switchboard.leading())
  }

  func answer(
    elector request: ElectorRequest, author: ChangeOrigin.Author?
  ) async throws(ClusterError) -> [String] {
    let (watch, leading) = (switchboard.watch, try switchboard.leading())
    try await leading.confirm()
    let plane = RequestedPlane(leading.plane, by: ChangeOrigin(author: author))
    switch request {
    case .stop(let nodes, let limit):
      try await watch.reserveStop(of: nodes, for: limit, on: plane, under: leading)
      return []
    case .survey where !plane.snapshot().awaitsConfirmation,
      .confirm where !plane.snapshot().awaitsConfirmation:
      return ["no restore waits for its confirmation"]
    case .survey:
      return try watch.survey(under: leading).lines + [
        "the restore is not confirmed yet; add --apply"
      ]
    case .confirm(let force):
      return try await watch.confirm(force: force, on: plane, under: leading)
    case .view(let target):
      #if HTTP
        let view = await Console.view(target, of: self)
        return ["\(view.status)", view.html]
      #else
        throw .other(sqlState: "0A000", message: "this member has no console for \(target)")
      #endif
    }
  }
}

extension NodeWatch {
  /// Runs `body` with the elector, after that has followed the catalog.
  func withElector<Answer: Sendable>(
    of leading: Leading, _ body: (inout Elector) -> Answer
  ) throws(ClusterError) -> Answer {
    guard !leading.isOver else { throw .notLeader(leader: nil, address: nil) }
    return try withWatch(of: leading) { watch in
      watch.elector.follow(leading.plane.snapshot(), at: .now)
      return body(&watch.elector)
    }
  }

  /// As `handle` for a heartbeat.
  func handle(
    _ request: HostRequest, under leading: Leading
  ) async throws(ClusterError) -> HostAnswer {
    let arrival = (time: ContinuousClock.now, state: leading.plane.snapshot())
    meters.heartbeats.add()
    try await leading.confirm()
    for _ in 0..<Self.attempts {
      let response = try withWatch(of: leading) { watch in
        Result { () throws(ClusterError) in
          try watch.respond(to: request, arrival: arrival, in: leading.plane.snapshot(), now: .now)
        }
      }
      switch try response.get() {
      case .admitted(let heartbeat):
        if request.waits, case .live = heartbeat.standing {
          try await waitForNews(for: request, under: leading)
        }
        return try withElector(of: leading) { $0.answer(to: request, with: heartbeat) }
      case .propose(let batch): try await propose(batch, for: request.heartbeat, under: leading)
      case .retry: continue
      }
    }
    throw .keepsChanging(request.node)
  }

  private func waitForNews(
    for request: HostRequest, under leading: Leading
  ) async throws(ClusterError) {
    let (news, signal) = AsyncStream<Void>.makeStream()
    hold(signal, for: request.node)
    guard try withElector(of: leading, { !$0.hasNews(for: request) }) else { return }
    let timer = Task {
      try? await Task.sleep(for: request.longestWait)
      signal.finish()
    }
    defer { timer.cancel() }
    for await _ in news {}
  }

  /// Proposes the next steps of all shards, in one log entry.
  func step(under leading: Leading) async throws(ClusterError) {
    let commands = try withElector(of: leading) { $0.takeCommands(at: .now) }
    guard !commands.isEmpty else { return }
    _ = try await leading.plane.propose(CommandBatch(commands))
    logger.debug(
      "steps of shards", metadata: ["count": "\(commands.count)", "first": "\(commands[0])"])
    try withElector(of: leading) { _ in }
  }
}

// MARK: - Stops and restores

extension NodeWatch {
  fileprivate func reserveStop(
    of nodes: [NodeID], for limit: TimeToLive, on plane: RequestedPlane, under leading: Leading
  ) async throws(ClusterError) {
    for node in nodes where plane.snapshot().host(of: node) == nil {
      throw plane.snapshot().node(node) == nil ? .unknownNode(node) : Refusals.noHost(node)
    }
    var others: [NodeID] = []
    let obstacles = try await poll { () throws(ClusterError) in
      others = plane.snapshot().stoppingNodes()
      // A copy, because all shards of a node take too long for the lock that heartbeats need.
      let elector = try withElector(of: leading) { elector in
        elector.probe(nodes, at: .now)
        return elector
      }
      return elector.obstacles(toStopOf: nodes, at: .now)
    } until: {
      $0.isEmpty
    }
    guard obstacles.isEmpty else {
      let shown = obstacles.prefix(10).map { "\($0.shard) (\($0.reason))" }.joined(separator: ", ")
      let more = obstacles.count > 10 ? " and \(obstacles.count - 10) more" : ""
      throw Refusals.cannotStop("no caught-up majority would stay of \(shown)\(more)")
    }
    _ = try await plane.propose(.reserveStop(nodes, for: limit, beside: others))
    let left = try await poll { () throws(ClusterError) in
      try withElector(of: leading) { $0 }.leaderCount(on: nodes)
    } until: {
      $0 == 0
    }
    guard left == 0 else {
      throw Refusals.cannotStop("it is reserved, but \(left) of the leaders have not moved yet")
    }
  }

  /// Looks for two seconds at most.
  private func poll<Value>(
    _ look: () throws(ClusterError) -> Value, until isDone: (Value) -> Bool
  ) async throws(ClusterError) -> Value {
    let end = ContinuousClock.now + .seconds(2)
    while true {
      let value = try look()
      if isDone(value) || .now >= end { return value }
      guard (try? await Task.sleep(for: .milliseconds(25))) != nil else { throw .cancelled }
    }
  }

  fileprivate func survey(under leading: Leading) throws(ClusterError) -> RestoreSurvey {
    // A copy, because all shards take too long for the lock.
    let (watch, state) = try current(under: leading)
    return state.awaitsConfirmation ? watch.elector.restoreSurvey() : RestoreSurvey()
  }

  fileprivate func confirm(
    force: Bool, on plane: RequestedPlane, under leading: Leading
  ) async throws(ClusterError) -> [String] {
    let first = try survey(under: leading)
    guard force || first.missing.isEmpty && first.unknown.isEmpty else {
      throw Refusals.invalidArgument(
        "the restore is not confirmed: \(first.missing.count) nodes are missing, and "
          + "\(first.unknown.count) unknown shards would be dropped; see aionctl shards confirm")
    }
    // The first round may only repeat splits.
    for round in [{ first }, { (try? self.survey(under: leading)) ?? RestoreSurvey() }] {
      for batch in round().batches { _ = try await plane.propose(batch) }
    }
    guard !plane.snapshot().awaitsConfirmation else { throw Refusals.unconfirmed(()) }
    return first.lines + ["the restore is confirmed"]
  }
}

extension RestoreSurvey {
  /// The worst first, and a thousand at most.
  fileprivate var lines: [String] {
    let all =
      missing.map { "node \($0) has not told its replicas; it may have the newest writes" }
      + unknown.map { "shard \($0) is not in the backup; confirming drops its replicas" }
      + differences.map { "shard \($0.shard) \($0.text)" }
    return all.count > 1_000 ? all.prefix(999) + ["and \(all.count - 999) more"] : all
  }
}
