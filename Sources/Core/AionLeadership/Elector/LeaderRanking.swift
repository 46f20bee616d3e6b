import AionCatalog
import AionModel

/// Breaks ties between replicas that may lead.
struct LeaderRanking {
  private let state: ClusterSnapshot
  private let settings: ReplicaPlacementPolicy
  private var rules: (table: TableKey, policy: ReplicaPlacementPolicy)?
  /// The shards that each node has been chosen for, and does not lead yet.
  private var chosen: [NodeID: Int] = [:]

  init(_ state: ClusterSnapshot, settings: ReplicaPlacementPolicy) {
    self.state = state
    self.settings = settings
  }

  /// Nodes that stay come first, then the lease preferences decide, then the number of leaders.
  mutating func best(
    of nodes: [NodeID], for table: TableKey, isLeaving: (NodeID) -> Bool
  ) -> NodeID? {
    guard nodes.count > 1 else { return note(nodes.first) }
    if rules?.table != table {
      rules = (table, settings.overridden(by: state.policy(of: .table(table)), in: state))
    }
    let policy = rules?.policy ?? settings
    func rank(_ node: NodeID) -> (Int, Int, Int, NodeID) {
      (
        isLeaving(node) ? 2 : state.node(node)?.isDraining == true ? 1 : 0,
        policy.leasePreferences.firstIndex { policy.satisfies($0, on: node) } ?? .max,
        state.replicaCounts(on: node).leaders + chosen[node, default: 0], node
      )
    }
    let best = nodes.min { rank($0) < rank($1) }
    return note(best)
  }

  private mutating func note(_ node: NodeID?) -> NodeID? {
    if let node { chosen[node, default: 0] += 1 }
    return node
  }
}
