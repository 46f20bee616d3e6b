import AionCatalog
import AionLeadership
import AionModel
import AionPlacement
import AionRPC
import ArgumentParser

extension HostsRig {
  enum Event: String, CaseIterable, ExpressibleByArgument {
    case leader, sizes, rest, node, zone, drain, stop, restore

    var title: String {
      switch self {
      case .leader: "a new leader is ready for hosts"
      case .sizes: "it has the sizes of all shards"
      case .rest: "10 s at rest"
      case .node: "a node fails"
      case .zone: "a zone fails"
      case .drain: "a node is drained"
      case .stop: "a stop is reserved"
      case .restore: "a restore is confirmed"
      }
    }
  }

  func measure(_ event: Event) throws -> Figures {
    if event == .restore {
      state = ClusterState(try state.snapshot.refounded(at: .now, savedAt: nil))
    }
    try run { supervisor.watch.elector.isReady && hosts.allSatisfy { $0.request.round != 0 } }
    if event == .leader { return figures }
    if event == .sizes { figures = Figures() }
    try rest(for: .seconds(6))
    if event == .sizes { return figures }
    figures = Figures()
    switch event {
    case .leader, .sizes: break
    case .rest: try rest(for: .seconds(10))
    case .node: try fail([1])
    case .zone: try fail(hosts.indices.filter { $0 % 3 == 1 })
    case .drain: try drain(hosts[1].node)
    case .stop: try stop(hosts[1].node)
    case .restore: try confirm()
    }
    return figures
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

  private func drain(_ node: NodeID) throws {
    // Nodes take shards from working leaders only once they have settled.
    try rest(for: cluster.rules.settlingTime)
    figures = Figures()
    runsPasses = true
    _ = try apply(CommandBatch(.setNodeDraining(node, to: true))).get()
    try run { state.snapshot.placementCount(on: node) == 0 }
  }

  /// As `aionctl`, it asks again while leaders are still moving.
  private func stop(_ node: NodeID) throws {
    guard let limit = TimeToLive(.seconds(300)) else { return }
    for _ in 0..<20 {
      if case .success = try answer(to: .stop([node], for: limit, by: nil)) { return }
    }
    throw BenchmarkFailure("\(node) may not stop")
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
