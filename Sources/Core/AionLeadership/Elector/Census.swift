import AionCatalog
import AionModel

/// What an elector learns by looking at every shard once. That takes long for a million shards, so
/// it is taken beside the elector, which answers hosts meanwhile.
package struct Census: Sendable {
  /// A census that is still to be taken.
  package struct Order: Sendable {
    let state: ClusterSnapshot
    /// The state before a restore has withheld all shards.
    fileprivate let earlier: ClusterSnapshot?

    package func take() -> Census { Census(self) }
  }

  let state: ClusterSnapshot
  let index: ReplicaIndex
  /// Includes all shards that are not at rest, and all reported ones.
  private(set) var unusual = ShardSet()
  private(set) var events: [ShardEvent] = []

  /// The facts about a node by which a granted shard is at rest.
  private struct Holder {
    let node: NodeID
    let process: Registration?
    let diskSince: PlacementEpoch
    var shards = ShardSet.Builder()

    func isAtRest(_ placement: ShardPlacement) -> Bool {
      guard placement.leaseEpoch >= diskSince else { return false }
      return switch placement.role {
      case .leader: process?.holds(GrantEpoch(at: placement.leaseEpoch)) == true
      case .follower: true
      case .learner: false
      }
    }
  }

  private init(_ order: Order) {
    let state = order.state
    self.state = state
    var holders: [Holder] = []
    var places: [NodeID: Int] = [:]
    for (node, _) in state.replicaCounts() {
      places[node] = holders.count
      let since = state.host(of: node)?.diskSince ?? .zero
      holders.append(Holder(node: node, process: state.hostProcess(of: node), diskSince: since))
    }
    var found = ShardSet.Builder()
    for table in state.tables() where table.leadership != .recorded {
      for (key, row) in state.run(of: table.key) {
        var isAtRest = table.leadership == .granted
        for placement in row.placements {
          guard let place = places[placement.node] else { continue }
          _ = holders[place].shards.append(key, ())
          isAtRest = isAtRest && holders[place].isAtRest(placement)
        }
        if !isAtRest { _ = found.append(key, ()) }
      }
    }
    var byNode: [NodeID: ShardSet] = [:]
    for var holder in holders {
      if case let shards = holder.shards.finish(), !shards.isEmpty { byNode[holder.node] = shards }
    }
    for shard in state.keptShards() {
      for replica in shard.present { byNode[replica.node, default: ShardSet()].insert(shard.key) }
    }
    index = ReplicaIndex(byNode: byNode)
    unusual = found.finish()
    for (key, _) in state.leadershipRecords.elements { unusual.insert(key) }
    guard let earlier = order.earlier else { return }
    events = unusual.keys.compactMap { key in
      guard let seal = state.seal(of: key), seal != earlier.seal(of: key),
        earlier.hostedShard(key) != nil, let shard = state.hostedShard(key)
      else { return nil }
      return ShardEvent(sealedByRestore: shard)
    }
  }
}

extension ClusterSnapshot {
  fileprivate func seal(of key: ShardKey) -> GrantEpoch? { leadershipRecords[key]?.record.seal }
}

extension Elector {
  /// The census that the caller must take now, and pass to `note`.
  package mutating func takeCensusOrder() -> Census.Order? { backlog.takeOrder() }

  package mutating func note(_ taken: Census, at now: Instant) {
    guard backlog.note(taken, in: state) else { return }
    outbox.add(taken)
    continueBacklog(atMost: rules.workLimit, at: now)
  }

  /// - Parameter old: The state before all shards were withheld.
  mutating func orderCensus(since old: ClusterSnapshot? = nil, at now: Instant) {
    let order = Census.Order(state: state, earlier: old)
    backlog.place(order)
    if state.shardCount <= rules.workLimit { note(order.take(), at: now) }
  }
}
