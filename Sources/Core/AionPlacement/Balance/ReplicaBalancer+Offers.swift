import AionModel

extension ReplicaBalancer {
  /// The shards of each node, in descending order.
  func shardsByNode() -> [[Int32]] {
    var shardsOf: [[Int32]] = Array(repeating: [], count: pass.nodes.count)
    for shard in pass.table.shards.indices.reversed() {
      for replica in pass.table[shard] { shardsOf[replica.node].append(Int32(shard)) }
    }
    return shardsOf
  }

  /// The followers and learners that each node can give away, in the order in which it should.
  struct Offers {
    /// The next one is the last, which is the cheapest to remove.
    private var shardsOf: [[Int32]]
    private var isRanked: [Bool]
    /// The replicas of each table, for each unit of capacity.
    private var density: [TableKey: Double] = [:]

    init(of balancer: ReplicaBalancer) {
      let pass = balancer.pass
      shardsOf = balancer.shardsByNode()
      let spreadsTables = pass.nodes.observed.spreadsTables || pass.space.isWeighted
      isRanked = Array(repeating: !spreadsTables, count: shardsOf.count)
      guard spreadsTables else { return }
      let capacity = shardsOf.indices.filter(pass.nodes.isCandidate).map(pass.space.capacity)
      let share = Double(pass.factor) / max(capacity.reduce(0, +), 1)
      var rest = pass.table.shards[...]
      while let table = rest.first?.key.table {
        let count = rest.prefix { $0.key.table == table }.count
        density[table] = Double(count) * share
        rest = rest.dropFirst(count)
      }
    }

    var nodes: [Int] { shardsOf.indices.filter { !shardsOf[$0].isEmpty } }

    /// Removes the next shard that the node may give away.
    mutating func next(from node: Int, in balancer: ReplicaBalancer) -> Int? {
      if !exchange(&isRanked[node], with: true) { rank(on: node, in: balancer.pass) }
      while let shard = shardsOf[node].popLast().map({ Int($0) }) {
        if balancer.isOpen[shard], balancer.pass.table.tally(shard).leader != node { return shard }
      }
      return nil
    }

    /// The node first gives from the table of which it has most above its share, and there its
    /// largest shard. Otherwise a new node would get all of one table.
    private mutating func rank(on node: Int, in pass: ReplicaPass) {
      var ranked: [(excess: Double, tie: UInt64, shard: Int32)] = []
      var rest = shardsOf[node][...]
      while let table = rest.first.map({ pass.table.shards[Int($0)].key.table }) {
        let own = rest.prefix { pass.table.shards[Int($0)].key.table == table }
        rest = rest.dropFirst(own.count)
        let share = (density[table] ?? 0) * pass.space.capacity(of: node)
        let tie = NodeChooser.key(
          of: node ^ Int(truncatingIfNeeded: table.relation.rawValue), load: 0)
        // Leaders stay, so they come first, and count toward the share.
        let inOrder = own.map { shard in
          let leads = pass.table.tally(Int(shard)).leader == node
          return (leads ? -1 : pass.size(of: Int(shard))?.bytes ?? 0, -shard)
        }.sorted(by: <)
        for (place, each) in inOrder.enumerated() {
          ranked.append((Double(place) - share, tie, -each.1))
        }
      }
      shardsOf[node] = ranked.sorted(by: <).map(\.shard)
    }
  }
}
