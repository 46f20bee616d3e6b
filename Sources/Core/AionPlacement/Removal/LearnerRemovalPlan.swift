import AionModel

/// The removal of learners that their shard does not need.
struct LearnerRemovalPlan: PlacementPlan {
  typealias Status = ReplicaRepairStatus

  let shard: ShardKey
  let expected: [ShardPlacement]
  let learners: [NodeID]

  var placements: [ShardPlacement] { expected.filter { !learners.contains($0.node) } }

  var loadMove: LoadMove? { nil }

  var description: String {
    let names = learners.map(\.name).joined(separator: ", ")
    return learners.count == 1
      ? "\(shard): remove learner \(names): the shard does not need it"
      : "\(shard): remove learners \(names): the shard does not need them"
  }
}

extension ReplicaPass {
  /// Plans the removal of unneeded learners. A shard that waits for a failover is left alone.
  ///
  /// - Parameter all: Whether also to remove learners that this leader has not staged.
  mutating func removals(all: Bool) -> [LearnerRemovalPlan] {
    var plans: [LearnerRemovalPlan] = []
    for shard in table.shards.indices where plans.count < options.maxRepairs {
      let unneeded = unneededLearners(of: shard).filter { all || isStaged($0, in: shard) }
      guard !unneeded.isEmpty else { continue }
      let positions = table.positions(of: shard)
      guard table.tally(shard).isLeaderLive, !positions.isLeaderSuspect else { continue }
      var edit = ShardEdit(table[shard])
      for learner in unneeded { edit.remove(learner) }
      guard positions.allows(edit) else { continue }
      plans.append(
        LearnerRemovalPlan(
          shard: table.shards[shard].key, expected: table.shards[shard].placements,
          learners: unneeded.map { nodes.ids[$0] }))
    }
    return plans
  }
}
