import AionModel

// A node above the shed mark gives replicas away until it is at the fill mark. Shedding never
// brings the voters of a shard closer together.

extension ReplicaBalancer {
  /// The fullest node comes first, and of its replicas the largest followers.
  mutating func shed() {
    let marks = pass.space.marks
    let full = (0..<pass.nodes.count).compactMap { node -> (percent: Int, node: Int)? in
      pass.space.isShedding(node) ? (pass.space.percentUsed(on: node) ?? 0, node) : nil
    }
    guard !full.isEmpty, !pass.nodes.observed.awaitsSizes else { return }
    let shardsOf = shardsByNode()
    for (_, node) in full.sorted(by: >) where !pass.isFull {
      let ranked = shardsOf[node].map { Int($0) }.filter { isOpen[$0] }.map { shard in
        (pass.table.tally(shard).leader == node ? 0 : 1, pass.size(of: shard)?.bytes ?? 1, -shard)
      }
      for (_, size, shard) in ranked.sorted(by: >) where size > 0 {
        guard !pass.isFull, pass.space.isAbove(marks.fill, node) else { break }
        shed(-shard, from: node)
      }
    }
  }

  private mutating func shed(_ shard: Int, from node: Int) {
    let own = pass.conflicts(of: node, in: shard, apartFrom: .voters)
    guard let replica = pass.table[shard].first(where: { $0.node == node }),
      let choice = pass.choose(
        for: shard, apartFrom: .voters, moving: node, conflictsBelow: own + 1)
    else { return }
    let cause = RepairCause.unevenLoad(pass.nodes.ids[node], replicas: pass.load.replicas[node])
    _ = move(replica, of: shard, to: choice, because: cause)
  }

  /// A shard of one or two voters gains its new voter first, and only then loses the old one.
  mutating func dropFullVoters() {
    guard pass.factor < 3, !pass.space.isEmpty else { return }
    for shard in pass.table.shards.indices where isOpen[shard] && !pass.isFull {
      let voters = pass.table.tally(shard).voters
      guard voters > pass.factor, let node = pass.fullVoters(of: shard).first else { continue }
      var edit = ShardEdit(pass.table[shard])
      edit.remove(node)
      let id = pass.nodes.ids[node]
      let cause = RepairCause.unevenLoad(id, replicas: pass.load.replicas[node])
      pass.emit(shard, edit, .dropVoter(id, because: cause, voters: voters, asked: pass.factor))
      isOpen[shard] = false
    }
  }
}

extension ReplicaPass {
  /// The nodes of the voters that are above the fill mark, the fullest first.
  fileprivate func fullVoters(of shard: Int) -> [Int] {
    table[shard].filter { $0.isVoting && space.isAbove(space.marks.fill, $0.node) }
      .map { (space.percentUsed(on: $0.node) ?? 0, $0.node) }.sorted(by: >).map(\.1)
  }

  /// The voter on a full node whose place the learner takes. The fill mark decides, so that the
  /// copies which a node has begun at the shed mark are not given up as soon as it is below that.
  mutating func fullVoter(relievedBy learner: Int, in shard: Int) -> Int? {
    guard !space.isEmpty, !space.isAbove(space.marks.shed, learner), isSound(shard) else {
      return nil
    }
    return fullVoters(of: shard).first { voter in
      conflicts(of: learner, in: shard, apartFrom: .voters, moving: voter)
        <= conflicts(of: voter, in: shard, apartFrom: .voters)
    }
  }
}
