/// A shard's part in a distributed write.
public struct TxnParticipant: Hashable, Sendable, Codable {
  public var shard: ShardKey
  /// The shard's leader as the coordinator knows it; nil: the leader in the catalog.
  public var leader: NodeID?

  public init(shard: ShardKey, leader: NodeID? = nil) {
    self.shard = shard
    self.leader = leader
  }
}

/// The decision on a transaction.
@frozen
public enum TxnDecision: UInt8, Hashable, Sendable, CustomStringConvertible {
  case commit = 1
  case abort = 2

  public var description: String { self == .commit ? "commit" : "abort" }
}

/// The status of a transaction.
@frozen
public enum TxnRecordStatus: UInt8, Hashable, Sendable, CustomStringConvertible {
  /// Begun; neither prepared nor decided.
  case active = 1
  /// All participants are recorded, and the coordinator may commit.
  case prepared = 2
  case committed = 3
  case aborted = 4

  /// Whether the transaction has committed or aborted. A decision never changes.
  public var isDecided: Bool { self == .committed || self == .aborted }

  public var description: String {
    switch self {
    case .active: "active"
    case .prepared: "prepared"
    case .committed: "committed"
    case .aborted: "aborted"
    }
  }
}

/// The control plane's record of a transaction, which it keeps until `forget`.
public struct TxnRecord: Hashable, Sendable, Codable {
  public var id: TxnID
  /// The shards that the transaction touches.
  public var scope: TxnScope
  public var status: TxnRecordStatus
  /// The participants in shard order, each with its leader; empty until the transaction is
  /// prepared.
  public var participants: [TxnParticipant]
  /// The log index of the decision, which is the timestamp of a commit.
  public var decidedAt: SnapshotTimestamp?

  public init(
    id: TxnID, scope: TxnScope, status: TxnRecordStatus = .active,
    participants: [TxnParticipant] = [], decidedAt: SnapshotTimestamp? = nil
  ) {
    self.id = id
    self.scope = scope
    self.status = status
    self.participants = participants
    self.decidedAt = decidedAt
  }

  /// nil before the decision.
  public var decision: TxnDecision? {
    switch status {
    case .active, .prepared: nil
    case .committed: .commit
    case .aborted: .abort
    }
  }
}
