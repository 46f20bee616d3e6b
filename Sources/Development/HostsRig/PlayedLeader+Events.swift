import AionCatalog
import AionLeadership
import AionModel
import AionPlacement

extension PlayedLeader {
  package enum Event: String, CaseIterable, Sendable {
    case leader, sizes, rest, node, repair, zone, rebalance, drain, stop, restore

    package var title: String {
      switch self {
      case .leader: "a new leader is ready for hosts"
      case .sizes: "it has the sizes of all shards"
      case .rest: "10 s at rest"
      case .node: "a node fails, until all shards have leaders"
      case .repair: "its replicas are repaired"
      case .zone: "a zone fails, until all shards have leaders"
      case .rebalance: "it returns, and gets nine tenths of its leaders"
      case .drain: "a node is drained"
      case .stop: "a stop is reserved"
      case .restore: "a restore is confirmed"
      }
    }

    /// What has to happen first. Only nodes that have settled take shards from working leaders.
    fileprivate var prelude: [Event] {
      switch self {
      case .leader: []
      case .sizes: [.leader]
      case .restore: [.leader, .sizes]
      case .rest, .node, .zone, .drain, .stop: [.leader, .sizes, .rest, .rest, .rest]
      case .repair: Event.node.prelude + [.node]
      case .rebalance: Event.zone.prelude + [.zone]
      }
    }
  }

  /// Call it once. Maintenance is on throughout.
  package func measure(_ event: Event) throws -> Figures {
    if event == .restore {
      state = ClusterState(try state.snapshot.refounded(at: .epoch, savedAt: nil))
    }
    for earlier in event.prelude { try play(earlier) }
    figures = Figures()
    let before = (time: now, work: supervisor.watch.work)
    try play(event)
    figures.elapsed = now - before.time
    // The hosts have yet to hear of the last entry.
    if event != .leader { try rest(for: .milliseconds(100)) }
    figures.read = supervisor.watch.work.read - before.work.read
    figures.judged = supervisor.watch.work.judged - before.work.judged
    return figures
  }

  private var zone: [Int] { hosts.indices.filter { $0 % 3 == 1 } }

  private func play(_ event: Event) throws {
    let node = hosts[1].node
    switch event {
    case .leader:
      try run { supervisor.watch.elector.isReady && hosts.allSatisfy { $0.request.round != 0 } }
    case .sizes: try rest(for: .seconds(6))
    case .rest: try rest(for: .seconds(10))
    case .node: try fail([1])
    case .repair: try empty(node, by: .markNode(node, live: false))
    case .zone: try fail(zone)
    case .rebalance: try bringBack(zone)
    case .drain: try empty(node, by: .setNodeDraining(node, to: true))
    case .stop: try stop(node)
    case .restore: try confirm()
    }
  }

  private func rest(for time: Duration) throws {
    let end = now + time
    try run { now >= end }
  }

  /// The hosts fall silent, and the supervisor finds that out.
  private func fail(_ places: [Int]) throws {
    for place in places { hosts[place].isDown = true }
    try run {
      state.snapshot.leadershipRecords.isEmpty
        && places.allSatisfy { state.snapshot.replicaCounts(on: hosts[$0].node).leaders == 0 }
    }
  }

  private func bringBack(_ places: [Int]) throws {
    let share = places.reduce(0) { $0 + hosts[$1].led.count }
    for place in places {
      hosts[place].isDown = false
      queueRequests(of: place)
    }
    try run {
      state.snapshot.leadershipRecords.isEmpty
        && places.reduce(0) { $0 + state.snapshot.replicaCounts(on: hosts[$1].node).leaders } * 10
          >= share * 9
    }
  }

  private func empty(_ node: NodeID, by command: Command) throws {
    _ = try apply(CommandBatch(command)).get()
    try run { state.snapshot.placementCount(on: node) == 0 }
  }

  /// As `aionctl`, it asks again while leaders are still moving.
  private func stop(_ node: NodeID) throws {
    guard let limit = TimeToLive(.seconds(300)) else { return }
    for _ in 0..<20 {
      if case .success = try answer(to: .stop([node], for: limit, by: nil)) { return }
    }
    throw PlayFailure("\(node) may not stop")
  }

  private func confirm() throws {
    try answer(to: .confirmRestore(force: false, by: nil)).get()
    try run { state.snapshot.leadershipRecords.isEmpty }
  }

  private func answer(to request: Supervisor.Request) throws -> Result<Void, ClusterError> {
    var result: Result<Void, ClusterError>?
    ask(request) { result = $0 }
    try run { result != nil }
    return result ?? .failure(.cancelled)
  }
}
