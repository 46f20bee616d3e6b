public import AionModel

/// A change to the replicas of one shard. It is carried out only if they are still the expected
/// ones.
public struct ReplicaRepairPlan: Hashable, Sendable, Codable, CustomStringConvertible {
  public let shard: ShardKey
  /// The shard's replicas when the plan was made.
  public let expected: [ShardPlacement]
  /// The shard's replicas after the change.
  public let placements: [ShardPlacement]
  public let reason: ReplicaRepairReason
  /// The new leader, if the change removes the old one or finds it down.
  public let handover: LeaderHandover?
  /// The required attribute that the node of the reason's cause lacks; nil if its replica goes for
  /// another reason, such as a drain.
  package let missingAttribute: NodeAttributeConstraint?
  /// Whether the learner that the plan drops goes because it has made no progress.
  var givesUpLearner = false
  var spaceCause: SpaceCause?

  public init(
    shard: ShardKey, expected: [ShardPlacement], placements: [ShardPlacement],
    reason: ReplicaRepairReason, handover: LeaderHandover? = nil
  ) {
    self.init(
      shard: shard, expected: expected, placements: placements, reason: reason, handover: handover,
      missingAttribute: nil)
  }

  package init(
    shard: ShardKey, expected: [ShardPlacement], placements: [ShardPlacement],
    reason: ReplicaRepairReason, handover: LeaderHandover?,
    missingAttribute: NodeAttributeConstraint?
  ) {
    self.shard = shard
    self.expected = expected
    self.placements = placements
    self.reason = reason
    self.handover = handover
    self.missingAttribute = missingAttribute
  }

  public var description: String {
    let bytes = reason.cause.node.flatMap { spaceCause?.text(on: $0) }
    return "\(shard): \(reason.text(because: bytes ?? reason.cause.text(missingAttribute)))"
      + (givesUpLearner ? ", it made no progress" : "")
      + (handover.map { "; \($0)" } ?? "")
  }
}

/// The change that a repair makes to a shard, and its cause.
public enum ReplicaRepairReason: Hashable, Sendable, Codable, CustomStringConvertible {
  /// Adds a follower.
  case addVoter(NodeChoice, because: RepairCause)
  /// Replaces the voter that the cause names by a follower.
  case replaceVoter(by: NodeChoice, because: RepairCause)
  /// Adds a learner, which is to be promoted later. `dropping` is a learner that is removed to make
  /// room.
  case stageLearner(NodeChoice, because: RepairCause, dropping: NodeID?)
  /// Makes a caught-up learner a follower.
  case promoteLearner(NodeID, because: RepairCause)
  /// Makes a caught-up learner a follower, and removes the voter that the cause names.
  case promoteLearnerInPlace(NodeID, because: RepairCause)
  /// Removes the voter that the cause names. The shard has more voters than the replication factor.
  case dropVoter(NodeID, because: RepairCause, voters: Int, asked: Int)

  /// Why the shard's replicas need a change.
  public var cause: RepairCause {
    switch self {
    case .addVoter(_, let cause), .replaceVoter(_, let cause), .stageLearner(_, let cause, _),
      .promoteLearner(_, let cause), .promoteLearnerInPlace(_, let cause),
      .dropVoter(_, let cause, _, _):
      cause
    }
  }

  public var description: String { text(because: cause.description) }

  func text(because cause: String) -> String {
    switch self {
    case .addVoter(let choice, _): "add voter \(choice): \(cause)"
    case .replaceVoter(let choice, _): "replace by voter \(choice): \(cause)"
    case .stageLearner(let choice, _, let dropped):
      "stage learner \(choice): \(cause)" + (dropped.map { "; learner \($0) goes" } ?? "")
    case .promoteLearner(let node, _): "promote caught-up learner \(node): \(cause)"
    case .promoteLearnerInPlace(let node, _):
      "promote caught-up learner \(node) in its place: \(cause)"
    case .dropVoter(let node, _, let voters, let asked):
      "drop voter \(node), \(voters) voters where \(asked) are asked: \(cause)"
    }
  }

  private enum AddVoterCodingKeys: String, CodingKey { case _0 = "choice"; case because }
  private enum StageLearnerCodingKeys: String, CodingKey {
    case _0 = "choice"; case because, dropping
  }
  private enum PromoteLearnerCodingKeys: String, CodingKey { case _0 = "node"; case because }
  private enum PromoteLearnerInPlaceCodingKeys: String, CodingKey { case _0 = "node"; case because }
  private enum DropVoterCodingKeys: String, CodingKey {
    case _0 = "node"; case because, voters, asked
  }
}

/// Why a shard's replicas need a change.
public enum RepairCause: Hashable, Sendable, Codable, CustomStringConvertible {
  /// The shard has fewer voters than the replication factor.
  case missingVoter(has: Int, asked: Int)
  case downVoter(NodeID)
  /// The node is live, but all replicas must leave it: it is being drained, or lacks a required
  /// attribute (`ReplicaRepairPlan.missingAttribute`).
  case drainingVoter(NodeID)
  case drainingLearner(NodeID)
  /// The node has this number of replicas, and others have fewer.
  case unevenLoad(NodeID, replicas: Int)
  /// The node is closer to the other voters than another node would be.
  case narrowSpread(NodeID)

  /// The node whose replica is to go.
  var node: NodeID? {
    switch self {
    case .missingVoter: nil
    case .downVoter(let node), .drainingVoter(let node), .drainingLearner(let node),
      .unevenLoad(let node, _), .narrowSpread(let node):
      node
    }
  }

  public var description: String {
    switch self {
    case .missingVoter(let has, let asked): "\(has) of \(asked) voters"
    case .downVoter(let node): "voter \(node) is down"
    case .drainingVoter(let node): "voter \(node) is being drained"
    case .drainingLearner(let node): "learner \(node) is being drained"
    case .unevenLoad(let node, let replicas):
      "\(node) carries \(replicas) \(replicas == 1 ? "replica" : "replicas")"
    case .narrowSpread(let node): "\(node) stands too close to the other voters"
    }
  }

  /// - Parameter missing: The required attribute that the node lacks, if the replica leaves because
  ///   of it.
  func text(_ missing: NodeAttributeConstraint?) -> String {
    switch (self, missing) {
    case (.drainingVoter(let node), let missing?): "voter \(node) lacks \(missing)"
    case (.drainingLearner(let node), let missing?): "learner \(node) lacks \(missing)"
    default: description
    }
  }

  private enum DownVoterCodingKeys: String, CodingKey { case _0 = "node" }
  private enum DrainingVoterCodingKeys: String, CodingKey { case _0 = "node" }
  private enum DrainingLearnerCodingKeys: String, CodingKey { case _0 = "node" }
  private enum UnevenLoadCodingKeys: String, CodingKey { case _0 = "node"; case replicas }
  private enum NarrowSpreadCodingKeys: String, CodingKey { case _0 = "node" }
}

/// A change of leaders that is part of a change of replicas.
public struct LeaderHandover: Hashable, Sendable, Codable, CustomStringConvertible {
  /// Why the leader does not stay.
  public enum Cause: Hashable, Sendable, Codable {
    /// The leader's node is down, or the leader may have lost data.
    case leaderDown
    /// The change removes the leader's replica.
    case leaderLeaves
  }

  public let from: NodeID
  public let to: NodeID
  public let cause: Cause
  public let choice: LeaderChoice
  let evidence: LeaderEvidence?

  public var description: String {
    let state =
      switch cause {
      case .leaderDown: evidence?.failure ?? "is down"
      case .leaderLeaves: "leaves"
      }
    return "\(to) leads, \(from) \(state) (\(choice)\(evidence?.suffix ?? ""))"
  }
}

/// The outcome of a repair.
public enum ReplicaRepairStatus: Hashable, Sendable, Codable, CustomStringConvertible {
  case applied(PlacementEpoch)
  /// The shard already has the planned replicas.
  case skippedNoChange
  /// The shard has no live quorum, or would have none afterwards.
  case skippedLostQuorum
  /// The shard's replicas are no longer the expected ones.
  case skippedStalePlacement
  /// A node that should receive a replica is down, being drained or no longer registered.
  case skippedUnfitNode
  /// The plan was to even the load of two nodes, which is even by now.
  case skippedStaleLoad
  case skippedUnknownShard

  public var isApplied: Bool {
    if case .applied = self { true } else { false }
  }

  public var description: String {
    switch self {
    case .applied(let epoch): "applied at epoch \(epoch)"
    case .skippedNoChange: "skipped: the shard is like that already"
    case .skippedLostQuorum: "skipped: no live voting quorum"
    case .skippedStalePlacement: "skipped: its replicas have changed meanwhile"
    case .skippedUnfitNode: "skipped: a node that was to receive a replica no longer can"
    case .skippedStaleLoad: "skipped: the load has evened out meanwhile"
    case .skippedUnknownShard: "skipped: the shard is gone"
    }
  }

  private enum AppliedCodingKeys: String, CodingKey { case _0 = "epoch" }
}

/// A repair and its outcome.
public struct ReplicaRepairOutcome: Hashable, Sendable, Codable, CustomStringConvertible {
  public let plan: ReplicaRepairPlan
  public let status: ReplicaRepairStatus

  package init(plan: ReplicaRepairPlan, status: ReplicaRepairStatus) {
    self.plan = plan
    self.status = status
  }

  public var description: String { "\(plan) -> \(status)" }
}
