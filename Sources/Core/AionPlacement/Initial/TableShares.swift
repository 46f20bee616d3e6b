import AionModel

/// Orders the nodes for the replicas, or for the leaders, of one new table, so that each node gets
/// its share. A table is often written to more than all older ones, and must not lie on the few
/// nodes that have the least.
struct TableShares {
  /// By node: how many it has got, and its whole number of the total.
  private var counts: [Int]
  private var shares: [Int]
  /// By node: the largest capacity divided by its own.
  private var weights: [Double]
  /// By node: its place by the load of older tables, below 1,024.
  private var ranks: [Int]
  private let salt: Int

  /// - Parameter load: By older tables. It decides which nodes get one more than the others.
  init(
    of total: Int, in table: TableKey, among candidates: [Int], of nodeCount: Int,
    _ space: SpaceTable, load: (Int) -> Int
  ) {
    counts = Array(repeating: 0, count: nodeCount)
    shares = counts
    ranks = counts
    weights = Array(repeating: 1, count: nodeCount)
    let salt = Int(truncatingIfNeeded: table.relation.rawValue &* 0x9E37_79B9)
    self.salt = salt
    let capacities = candidates.map(space.capacity)
    let (sum, largest) = (capacities.reduce(0, +), capacities.max() ?? 1)
    let inOrder = candidates.map { (NodeChooser.key(of: $0 ^ salt, load: load($0)), $0) }
    for (place, (_, node)) in inOrder.sorted(by: <).enumerated() {
      shares[node] = Int(Double(total) * space.capacity(of: node) / sum)
      weights[node] = min(largest / space.capacity(of: node), 64)
      ranks[node] = place * 1_024 / candidates.count
    }
  }

  mutating func count(_ node: Int) { counts[node] += 1 }

  /// For a `NodeChooser`, below 2^29. Within its share a node's turn is random, so that it has
  /// shards in common with many other nodes.
  func burden(of node: Int) -> Int {
    let count = counts[node]
    let random = Int(NodeChooser.key(of: node ^ salt, load: count) & 1_023)
    return min(Int(Double(count) * weights[node]), 1 << 19 - 1) << 10
      + (count < shares[node] ? random : ranks[node])
  }
}
