import AionCatalog
import AionModel

/// Maintenance that does not get on, whatever the cause. Times are those of `ClusterWatch.time`.
struct StalledWork: Sendable {
  /// The plans for a shard that were refused or given up since its replicas last changed.
  struct Setbacks: Sendable {
    let placements: [ShardPlacement]
    let since: Duration
    var count = 0
    var last = ""
    /// Whether the passes in progress have planned for the shard, or have found it changing.
    var isCurrent = true
  }

  /// A plan may lose a race once or twice.
  private static let tolerated = 2

  private var setbacks: [ShardKey: Setbacks] = [:]
  /// For each draining node, its replicas and when its drain last made progress.
  private(set) var drains: [NodeID: (replicas: Int, since: Duration)] = [:]
  /// The error of the last passes; nil if they succeeded.
  private(set) var passFailure: ClusterError?

  var stuckShards: [ShardKey] { setbacks.filter { $0.value.count > Self.tolerated }.map(\.key) }

  /// Nil unless the shard is stuck.
  func setbacks(of shard: ShardDescriptor) -> Setbacks? {
    setbacks[shard.key].flatMap {
      $0.count > Self.tolerated && $0.placements.hasSameTopology(as: shard.placements) ? $0 : nil
    }
  }

  mutating func noteSetback(of shard: ShardDescriptor, _ text: String, at time: Duration) {
    if setbacks[shard.key]?.placements.hasSameTopology(as: shard.placements) != true {
      setbacks[shard.key] = Setbacks(placements: shard.placements, since: time)
    }
    setbacks[shard.key]?.count += 1
    setbacks[shard.key]?.last = text
    setbacks[shard.key]?.isCurrent = true
  }

  /// Forgets the shards that the planners no longer want to change.
  ///
  /// - Parameter wasSeen: Whether the passes would have planned for the shard if they wanted to.
  mutating func endPasses(
    failure: ClusterError?, in state: ClusterSnapshot, wasSeen: (ShardKey) -> Bool
  ) {
    passFailure = failure
    for (key, own) in setbacks where wasSeen(key) || state.shard(key) == nil {
      setbacks[key]?.isCurrent = false
      if !own.isCurrent, state.hostedShard(key)?.record.isBusy != true { setbacks[key] = nil }
    }
  }

  /// - Parameter isExcused: Whether the drain of a node may take its time.
  mutating func followDrains(
    of nodes: [NodeID], in state: ClusterSnapshot, at time: Duration, isExcused: (NodeID) -> Bool
  ) {
    let before = exchange(&drains, with: [:])
    for node in nodes {
      let replicas = state.placementCount(on: node)
      let unchanged = before[node].flatMap {
        $0.replicas == replicas && !isExcused(node) ? $0 : nil
      }
      drains[node] = unchanged ?? (replicas, time)
    }
  }
}
