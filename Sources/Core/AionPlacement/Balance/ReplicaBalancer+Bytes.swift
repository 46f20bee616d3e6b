import AionModel

extension ReplicaBalancer {
  /// As `evenLoad`, where shards have sizes. After each move the source is still at least as loaded
  /// as the target, so balancing ends.
  mutating func evenBytes() {
    let candidates = (0..<pass.nodes.registeredCount).filter(pass.nodes.isCandidate)
    let capacity = candidates.reduce(0) { $0 + pass.space.capacity(of: $1) }
    guard capacity > 0 else { return }
    let mean = candidates.reduce(0) { $0 + load(of: $1) * pass.space.capacity(of: $1) } / capacity
    let gap = mean * (pass.space.isBalancing ? 0.02 : 0.05)
    // A byte that goes from above the mean to below it never has to move again.
    let before = pass.plans.count
    moveBytes(across: gap, fromAbove: mean - gap / 4, toBelow: mean + gap / 4)
    guard pass.plans.count == before, !hasMovesUnderWay else { return }
    // The spread may keep a zone above the mean. Its nodes are then evened among themselves.
    moveBytes(across: gap, fromAbove: 0, toBelow: .infinity)
  }

  private func load(of node: Int) -> Double {
    pass.space.load(of: node, with: pass.load.replicas[node])
  }

  /// - Parameters:
  ///   - gap: The least difference in load before a move.
  ///   - floor: The least load of the source after it.
  ///   - ceiling: The most load of the target after it.
  private mutating func moveBytes(
    across gap: Double, fromAbove floor: Double, toBelow ceiling: Double
  ) {
    var offers = Offers(of: self)
    var sources = offers.nodes
    let targets = (0..<pass.nodes.registeredCount).filter(pass.nodes.isCandidate)
    while !pass.isFull,
      let place = sources.indices.max(by: {
        load(of: sources[$0]) < load(of: sources[$1])
      })
    {
      let source = sources[place]
      let coldest = targets.lazy.map(load).min() ?? .infinity
      guard load(of: source) - coldest > gap, load(of: source) > floor else { return }
      var hasMoved = false
      while !hasMoved, let shard = offers.next(from: source, in: self) {
        let size = pass.size(of: shard)
        let left = load(of: source) - pass.space.load(of: size, on: source)
        guard left >= max(floor, coldest),
          let choice = pass.choose(for: shard, apartFrom: .voters, moving: source),
          load(of: source) - load(of: choice.node) > gap,
          load(of: choice.node) + pass.space.load(of: size, on: choice.node) <= min(left, ceiling),
          choice.conflicts <= pass.conflicts(of: source, in: shard, apartFrom: .voters),
          let replica = pass.table[shard].first(where: { $0.node == source })
        else { continue }
        let cause = RepairCause.unevenLoad(
          pass.nodes.ids[source], replicas: pass.load.replicas[source])
        hasMoved = move(replica, of: shard, to: choice, because: cause)
      }
      if !hasMoved { sources.remove(at: place) }
    }
  }
}
