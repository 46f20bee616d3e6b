import AionModel

/// Limits the hand-overs in which one node takes part at a time. A shard takes no writes during its
/// hand-over, so it had better wait here than in the queue of an engine.
struct HandOverWindow: Sendable {
  typealias Instant = Elector.Instant

  /// A node's window widens by one with each hand-over that is brief, and narrows with each other.
  private static let limits = 16...256

  private var open: [ShardKey: (nodes: Set<NodeID>, start: Instant)] = [:]
  private var widths: [NodeID: Int] = [:]
  private var counts: [NodeID: Int] = [:]
  private var waiting: [Set<NodeID>: Set<ShardKey>] = [:]

  /// Returns false if the shard has to wait.
  mutating func admit(_ shard: ShardKey, between nodes: Set<NodeID>, at now: Instant) -> Bool {
    close(shard)
    guard room(on: nodes) > 0 else {
      waiting[nodes, default: []].insert(shard)
      return false
    }
    open[shard] = (nodes, now)
    for node in nodes { counts[node, default: 0] += 1 }
    return true
  }

  /// Ends the hand-overs that are over, and returns waiting shards for which there is room.
  ///
  /// - Parameter limit: After so long a hand-over that hangs gives its place up.
  mutating func advance(
    to now: Instant, limit: Duration, isUnderWay: (ShardKey) -> Bool
  ) -> [ShardKey] {
    for (shard, own) in open where now - own.start >= limit || !isUnderWay(shard) {
      close(shard)
      for node in own.nodes {
        widths[node, default: Self.limits.lowerBound] +=
          now - own.start < ElectorTime.briefHandOver ? 1 : -1
      }
    }
    // Each burst begins narrow.
    widths =
      waiting.isEmpty
      ? [:] : widths.mapValues { min(max($0, Self.limits.lowerBound), Self.limits.upperBound) }
    var next: [ShardKey] = []
    for (nodes, shards) in waiting where room(on: nodes) > 0 {
      let first = shards.sorted().prefix(room(on: nodes))
      waiting[nodes] = first.count == shards.count ? nil : shards.subtracting(first)
      next += first
    }
    return next
  }

  private func room(on nodes: Set<NodeID>) -> Int {
    nodes.map { widths[$0, default: Self.limits.lowerBound] - counts[$0, default: 0] }.min() ?? 0
  }

  private mutating func close(_ shard: ShardKey) {
    for node in open.removeValue(forKey: shard)?.nodes ?? [] { counts[node]? -= 1 }
  }
}
