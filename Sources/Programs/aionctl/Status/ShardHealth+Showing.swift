import AionModel
import AionPlacement

extension ShardHealth {
  /// Whether some shard takes no writes.
  var hasUnavailableShards: Bool { withoutLeader > 0 || withoutQuorum > 0 }

  /// The shards may serve meanwhile, but none can fail over.
  var grantsNothing: Bool { catalog ?? .current != .current }

  /// Whether a granted shard has taken no writes for longer than a failover takes.
  var hasLastingOutage: Bool { conditions?.longestGrantedOutageSeconds ?? 0 >= 15 }

  /// The counts on one line. All but the first five are left out while they are 0.
  var summary: String {
    let leaderless = causes?[.noLeader] ?? withoutLeader
    let counts = [
      "\(leaderless) without a leader", "\(withoutQuorum) without a quorum",
      "\(underReplicated) under-replicated", "\(badlySpread) badly spread", "\(stuck) stuck",
    ]
    let known = conditions ?? Conditions()
    var others = [
      (known.sealed, "sealed"), (known.withLostDisk, "with a lost disk"),
      (known.withFailedEngine, "with a failed engine"),
      (known.waitingForRoom, "waiting for room"), (overReplicated, "over-replicated"),
      (unneededLearners, unneededLearners == 1 ? "unneeded learner" : "unneeded learners"),
      (suspectReplicas, suspectReplicas == 1 ? "suspect replica" : "suspect replicas"),
    ].filter { $0.0 > 0 }.map { "\($0) \($1)" }
    for (cause, count) in causes?.present ?? []
    where cause.declaration.counter == nil && cause.state.level != .well {
      others.append("\(count) \(cause.heading)")
    }
    let isWell = !hasUnavailableShards && underReplicated + badlySpread + stuck == 0
    return
      "\(total) \(total == 1 ? "shard" : "shards"): \((counts + others).joined(separator: ", "))"
      + (isWell && others.isEmpty ? "" : " (aionctl shards list --problems)")
  }

  /// Nil while all shards take writes.
  var outage: String? {
    guard let known = conditions, known.unavailable > 0 else { return nil }
    let subject = known.unavailable == 1 ? "1 shard has" : "\(known.unavailable) shards have"
    return "\(subject) been unavailable for up to \(known.longestOutageSeconds) s"
  }

  /// The counts under the keys that `/status` has.
  var cell: Sheet.Cell {
    let counts = [
      ("total", total), ("withoutLeader", withoutLeader), ("withoutQuorum", withoutQuorum),
      ("underReplicated", underReplicated), ("badlySpread", badlySpread), ("stuck", stuck),
      ("overReplicated", overReplicated), ("unneededLearners", unneededLearners),
      ("suspectReplicas", suspectReplicas), ("withheldNodes", withheldNodes),
    ]
    func cells(_ counts: [(String, Int)]) -> [(String, Sheet.Cell)] {
      counts.sorted(by: <).map { ($0, .number(UInt64($1))) }
    }
    let known = conditions.map { known in Conditions.all.map { ($0.name, known[keyPath: $0.count]) }
    }
    let further: [(String, Sheet.Cell?)] = [
      ("conditions", known.map { .object(cells($0)) }), ("space", space?.cell),
      ("canLose", tolerance.map { .text($0.level.rawValue) }),
      ("limitedBy", tolerance.map { .list($0.obstacles) }),
      ("verdict", verdict.map { .text($0.rawValue) }),
      ("membersCanLose", tolerance?.members.map { .text($0.level.rawValue) }),
      ("causes", causes.map { .object(cells($0.present.map { ("\($0)", $1) })) }),
    ]
    return .object(cells(counts) + further.compactMap { name, cell in cell.map { (name, $0) } })
  }
}

extension SpaceHealth {
  fileprivate var cell: Sheet.Cell {
    .object([
      ("capacity", .size(disks.capacity)), ("free", .size(disks.free)),
      ("fullNodes", .number(UInt64(fullNodes))),
      ("largestNode", largestNode.isEmpty ? .none : .text(largestNode)),
      ("canLoseLargestNode", .flag(canLoseLargestNode)),
    ])
  }
}
