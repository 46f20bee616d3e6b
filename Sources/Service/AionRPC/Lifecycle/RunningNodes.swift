import AionModel
import Synchronization

/// A host or an agent.
protocol RunningNode: AnyObject, Sendable {
  func untilEnded() async -> NodeStanding?
  /// Ends it so that its shards do not wait for its time to live.
  func signOff() async
}

extension ShardHost: RunningNode {
  func signOff() async { await stop() }
}

extension NodeAgent: RunningNode {
  func signOff() async { await stop(.goodbye) }
}

/// The hosts and agents that use one client, and have not finished stopping.
final class RunningNodes: Sendable {
  private struct Entry { weak var node: (any RunningNode)? }

  private let entries = Mutex<[Entry]>([])

  var all: [any RunningNode] { entries.withLock { $0.compactMap(\.node) } }

  func add(_ node: any RunningNode) { entries.withLock { $0.append(Entry(node: node)) } }

  func remove(_ node: any RunningNode) {
    entries.withLock { $0.removeAll { $0.node === node || $0.node == nil } }
  }
}

extension RemoteControlPlane {
  /// Stops the hosts and agents that use this client, while it is still open.
  package func stopNodes() async {
    await withDiscardingTaskGroup { group in
      for node in link.nodes.all { group.addTask { await node.signOff() } }
    }
  }
}
