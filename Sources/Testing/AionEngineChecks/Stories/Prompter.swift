import AionServer
import Synchronization

/// Stands in for the elector: it gives hosts the assignments that a story dictates, and keeps their
/// reports.
final class Prompter: Sendable {
  struct Host {
    var hello: HostRequest?
    var version = LogIndex.zero
    var assignments: [ShardKey: ShardAssignment] = [:]
    var reports: [ShardKey: ReplicaReport] = [:]
    /// Whether its calls fail, so that its lease runs out.
    var isIgnored = false
  }

  private let hosts = Mutex<[NodeID: Host]>([:])
  private let ended = Mutex<Set<AgentID>>([])

  subscript(node: NodeID) -> Host { hosts.withLock { $0[node] ?? Host() } }

  func change(_ node: NodeID, _ edit: (inout Host) -> Void) {
    hosts.withLock { edit(&$0[node, default: Host()]) }
  }

  /// Its next process begins without assignments.
  func forget(_ node: NodeID) {
    if let agent = self[node].hello?.heartbeat.agent { ended.withLock { _ = $0.insert(agent) } }
    change(node) { $0 = Host() }
  }

  func answer(_ request: HostRequest) async throws(ClusterError) -> HostAnswer {
    let node = request.node
    var isHeard = false
    change(node) { host in
      isHeard = !host.isIgnored && !ended.withLock { $0.contains(request.heartbeat.agent) }
      guard isHeard else { return }
      host.hello = request
      for report in request.reports { host.reports[report.shard] = report }
    }
    guard isHeard else { throw .other(sqlState: "40001", message: "the check gives no answer") }
    for _ in 0..<50 where request.waits && self[node].version <= request.known {
      try? await Task.sleep(for: .milliseconds(5))
    }
    let host = self[node]
    var answer = HostAnswer(
      HeartbeatAnswer(
        .live(for: request.heartbeat.timeToLive.duration), registration: 1, catalogVersion: .zero,
        placementEpoch: .zero))
    answer.round = 1
    answer.version = host.version
    answer.since = request.known > .zero ? request.known : nil
    answer.mark = host.version > .zero ? ClusterMark() : nil
    if host.version > request.known {
      answer.assignments = host.assignments.values.sorted { $0.shard < $1.shard }
    }
    return answer
  }
}
