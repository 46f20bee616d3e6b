import AionModel

extension ShardHealth {
  /// Whether some shard takes no writes.
  var hasUnavailableShards: Bool { withoutLeader > 0 || withoutQuorum > 0 }

  /// The counts on one line. The last three are left out while they are 0.
  var summary: String {
    let counts = [
      "\(withoutLeader) without a leader", "\(withoutQuorum) without a quorum",
      "\(underReplicated) under-replicated", "\(badlySpread) badly spread", "\(stuck) stuck",
    ]
    let others = [
      (overReplicated, "over-replicated"),
      (unneededLearners, unneededLearners == 1 ? "unneeded learner" : "unneeded learners"),
      (suspectReplicas, suspectReplicas == 1 ? "suspect replica" : "suspect replicas"),
    ].filter { $0.0 > 0 }.map { "\($0) \($1)" }
    let isWell = !hasUnavailableShards && underReplicated + badlySpread + stuck == 0
    return
      "\(total) \(total == 1 ? "shard" : "shards"): \((counts + others).joined(separator: ", "))"
      + (isWell && others.isEmpty ? "" : " (aionctl shards list --problems)")
  }

  /// The counts under the keys that `/status` has.
  var cell: Sheet.Cell {
    let counts = [
      ("total", total), ("withoutLeader", withoutLeader), ("withoutQuorum", withoutQuorum),
      ("underReplicated", underReplicated), ("badlySpread", badlySpread), ("stuck", stuck),
      ("overReplicated", overReplicated), ("unneededLearners", unneededLearners),
      ("suspectReplicas", suspectReplicas), ("withheldNodes", withheldNodes),
    ]
    return .object(counts.sorted(by: <).map { ($0, .number(UInt64($1))) })
  }
}
