import AionLeadership
import AionModel

/// The requests of hosts that wait for news; one for each node at most.
struct HeldRequests: Sendable {
  struct Held: Sendable {
    let id: Supervisor.RequestID
    let request: HostRequest
    let heartbeat: HeartbeatAnswer
    let end: Supervisor.Instant
  }

  /// A wait may end so much early. Many hosts then share one tick, and one search.
  private static let slack = Duration.milliseconds(20)

  private var byNode: [NodeID: Held] = [:]
  private var nodes: [Supervisor.RequestID: NodeID] = [:]
  /// No wait ends before it.
  private(set) var nextEnd: Supervisor.Instant?

  subscript(node: NodeID) -> Held? { byNode[node] }

  mutating func add(_ held: Held) {
    let earlier = byNode.updateValue(held, forKey: held.request.node)
    precondition(earlier == nil, "two requests of \(held.request.node) wait")
    nodes[held.id] = held.request.node
    nextEnd = min(nextEnd ?? held.end, held.end)
  }

  mutating func remove(_ id: Supervisor.RequestID) {
    if let node = nodes.removeValue(forKey: id) { byNode[node] = nil }
  }

  /// The nodes whose requests the caller must answer now, ascending.
  mutating func due(at now: Supervisor.Instant) -> [NodeID] {
    guard let first = nextEnd, first <= now else { return [] }
    let limit = now + Self.slack
    nextEnd = byNode.values.lazy.map(\.end).filter { $0 > limit }.min()
    return byNode.compactMap { $0.value.end <= limit ? $0.key : nil }.sorted()
  }
}
