public import AionModel

/// A transfer of a shard's leadership. It is carried out only if the shard's replicas are still the
/// expected ones.
public struct LeadershipTransferPlan: Hashable, Sendable, Codable, CustomStringConvertible {
  public let shard: ShardKey
  public let from: NodeID
  public let to: NodeID
  /// The shard's replicas when the plan was made.
  public let expected: [ShardPlacement]
  public let reason: LeadershipTransferReason
  var evidence: LeaderEvidence?

  public init(
    shard: ShardKey, from: NodeID, to: NodeID, expected: [ShardPlacement],
    reason: LeadershipTransferReason
  ) {
    self.shard = shard
    self.from = from
    self.to = to
    self.expected = expected
    self.reason = reason
  }

  /// `expected` with the new leader.
  public var placements: [ShardPlacement] {
    expected.map { placement in
      var changed = placement
      if placement.node == to {
        changed.role = .leader
      } else if placement.role == .leader {
        changed.role = .follower
      }
      return changed
    }
  }

  public var description: String {
    var why = reason.description
    if case .leaderDown(let choice) = reason, let evidence {
      why = "the leader \(evidence.failure); the new one \(choice)"
    }
    return "\(shard): \(from) hands over to \(to): \(why)\(evidence?.suffix ?? "")"
  }
}

/// Why the leadership of a shard is transferred.
public enum LeadershipTransferReason: Hashable, Sendable, Codable, CustomStringConvertible {
  /// The leader's node is down, or the leader may have lost data.
  case leaderDown(LeaderChoice)
  case leaderDraining(LeaderChoice)
  /// The new leader satisfies a more important lease preference than the old one.
  case leasePreference(NodeAttributeConstraint)
  /// The two nodes led these numbers of shards before the transfer.
  case unevenLoad(from: Int, to: Int)

  public var description: String {
    switch self {
    case .leaderDown(let choice): "the leader is down; the new one \(choice)"
    case .leaderDraining(let choice): "the leader is being drained; the new one \(choice)"
    case .leasePreference(let constraint): "leaders are preferred on \(constraint)"
    case .unevenLoad(let from, let to): "they lead \(from) and \(to) shards"
    }
  }

  private enum LeaderDownCodingKeys: String, CodingKey { case _0 = "choice" }
  private enum LeaderDrainingCodingKeys: String, CodingKey { case _0 = "choice" }
  private enum LeasePreferenceCodingKeys: String, CodingKey { case _0 = "attribute" }
}

/// The outcome of a leadership transfer.
public enum LeadershipTransferStatus: Hashable, Sendable, Codable, CustomStringConvertible {
  case applied(PlacementEpoch)
  /// The new leader leads already.
  case skippedAlreadyLeader
  /// Another node than the expected one leads meanwhile.
  case skippedStaleLeader
  /// The shard has no live quorum, or the new leader has gone down.
  case skippedLostQuorum
  /// The leader is the expected one, but other replicas have changed.
  case skippedStalePlacement
  /// The transfer was to even the load of two nodes, which is even by now.
  case skippedStaleLoad
  case skippedUnknownShard

  public var isApplied: Bool {
    if case .applied = self { true } else { false }
  }

  public var description: String {
    switch self {
    case .applied(let epoch): "applied at epoch \(epoch)"
    case .skippedAlreadyLeader: "skipped: it leads already"
    case .skippedStaleLeader: "skipped: another node leads meanwhile"
    case .skippedLostQuorum: "skipped: no live voting quorum, or the new leader is down"
    case .skippedStalePlacement: "skipped: its replicas have changed meanwhile"
    case .skippedStaleLoad: "skipped: the load has evened out meanwhile"
    case .skippedUnknownShard: "skipped: the shard is gone"
    }
  }

  private enum AppliedCodingKeys: String, CodingKey { case _0 = "epoch" }
}

/// A leadership transfer and its outcome.
public struct LeadershipTransferOutcome: Hashable, Sendable, Codable, CustomStringConvertible {
  public let plan: LeadershipTransferPlan
  public let status: LeadershipTransferStatus

  package init(plan: LeadershipTransferPlan, status: LeadershipTransferStatus) {
    self.plan = plan
    self.status = status
  }

  public var description: String { "\(plan) -> \(status)" }
}
