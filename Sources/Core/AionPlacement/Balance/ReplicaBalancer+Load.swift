import AionModel

extension ReplicaBalancer {
  /// Moves replicas from the nodes with the most to the nodes with the fewest, as long as the
  /// voters of a shard do not come closer together. Considers each replica once.
  mutating func evenLoad() {
    var offers = Offers(of: self)
    var hot = MinimumHeap<Hot>()
    for node in offers.nodes {
      hot.insert(Hot(replicas: pass.load.replicas[node], node: node))
    }
    while !pass.isFull, let hottest = hot.removeFirst() {
      let node = hottest.node
      let replicas = pass.load.replicas[node]
      guard replicas == hottest.replicas else {
        hot.insert(Hot(replicas: replicas, node: node))
        continue
      }
      guard let coldest = pass.chooser.leastLoad, replicas - coldest >= delta else { return }
      if give(from: node, &offers) {
        hot.insert(Hot(replicas: pass.load.replicas[node], node: node))
      }
    }
  }

  private mutating func give(from node: Int, _ offers: inout Offers) -> Bool {
    while let shard = offers.next(from: node, in: self) {
      guard isOpen[shard],
        let replica = pass.table[shard].first(where: { $0.node == node }),
        let choice = pass.choose(for: shard, apartFrom: .voters, moving: node),
        pass.load.replicas[node] - pass.load.replicas[choice.node] >= delta,
        choice.conflicts <= pass.conflicts(of: node, in: shard, apartFrom: .voters)
      else { continue }
      let cause = RepairCause.unevenLoad(
        pass.nodes.ids[node], replicas: pass.load.replicas[node])
      if move(replica, of: shard, to: choice, because: cause) { return true }
    }
    return false
  }

  /// Ordered by replicas, the most first, then by number.
  private struct Hot: Comparable {
    let replicas: Int
    let node: Int

    static func < (left: Hot, right: Hot) -> Bool {
      left.replicas != right.replicas ? left.replicas > right.replicas : left.node < right.node
    }
  }
}
