/// Whether a shard takes writes and, if something is wrong with it, why, since when, and what to do
/// (Docs/Operating/Monitoring.md).
package struct ShardCondition: Hashable, Sendable, CustomStringConvertible {
  /// The worst first.
  package enum State: String, CaseIterable, Sendable {
    /// It takes no writes.
    case unavailable
    /// It takes writes, and bears fewer failures than it should, or cannot be mended.
    case degraded
    /// It takes writes, but for a moment. This is no problem.
    case changing
    case serving
  }

  /// The worst first. Programs read the names, so those never change.
  package enum Cause: UInt8, CaseIterable, Comparable, Sendable {
    case unconfirmedRestore, sealed, noQuorum, stalledLeader, noLeader
    case formerLeader
    case stuck, noRoom, maintenanceOff, lostDisk, failedEngine, voterBehind, unstableNode
    case suspectReplica, underReplicated, badlySpread
    case change
    case overReplicated, unneededLearner

    package var state: State {
      switch self {
      case .unconfirmedRestore, .sealed, .noQuorum, .stalledLeader, .noLeader: .unavailable
      case .formerLeader, .stuck, .noRoom, .maintenanceOff, .lostDisk, .failedEngine, .voterBehind,
        .unstableNode,
        .suspectReplica, .underReplicated,
        .badlySpread:
        .degraded
      case .change: .changing
      case .overReplicated, .unneededLearner: .serving
      }
    }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  }

  package var state = State.serving
  /// Nil if all is well, and for a cause of a later release.
  package var cause: Cause?
  /// The cause in words.
  package var text = ""
  /// For how long the present leader of the control plane has seen the cause; nil if it has no
  /// beginning that the leader watches.
  package var duration: Duration?
  package var advice: String?

  package static let roomAdvice = "add a node or free some space; aionctl nodes shows the disks"

  package init() {}

  package init(_ cause: Cause, _ text: String, for duration: Duration? = nil, advice: String? = nil)
  {
    state = cause.state
    self.cause = cause
    self.text = text
    self.duration = duration
    self.advice = advice
  }

  package var seconds: Int? { duration.map { max(0, Int($0.components.seconds)) } }

  /// Such as "unavailable for 25 s".
  package var description: String { state.rawValue + (seconds.map { " for \($0) s" } ?? "") }
}

extension ShardCondition.Cause {
  /// The end of a heading that begins with "Shards".
  package var heading: String {
    switch self {
    case .unconfirmedRestore: "that wait for the confirmation of a restore"
    case .formerLeader: "that go on under a leader from before the restore"
    case .sealed: "that are sealed"
    case .noQuorum: "without a live majority"
    case .noLeader: "without a live leader"
    case .stalledLeader: "whose leader is stalled"
    case .voterBehind: "with a voter that makes no progress"
    case .unstableNode: "with a node that keeps restarting"
    case .stuck: "that are stuck"
    case .noRoom: "that wait for room on a disk"
    case .maintenanceOff: "that wait for maintenance"
    case .lostDisk: "with a lost disk"
    case .failedEngine: "with a failed engine"
    case .suspectReplica: "with a replica that may have lost data"
    case .underReplicated: "with too few live voters"
    case .badlySpread: "that are badly spread"
    case .change: "that are changing"
    case .overReplicated: "with too many voters"
    case .unneededLearner: "with a learner that they do not need"
    }
  }
}
