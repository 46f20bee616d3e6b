/// A property that did not hold.
public struct Violation: Error, Hashable, Sendable, CustomStringConvertible {
  /// The property that is violated.
  public var property: Property
  /// The members, indexes and values that violate it.
  public var detail: String

  init(_ property: Property, _ detail: String) {
    self.property = property
    self.detail = detail
  }

  public var description: String { "\(property.rawValue): \(detail)" }

  /// The properties that are checked during a run.
  public enum Property: String, Hashable, Sendable, CaseIterable {
    /// There is at most one leader in a term.
    case electionSafety = "election safety"
    /// A member votes once in a term, and never in an earlier term than before.
    case oneVote = "one vote"
    /// For each index and term there is one entry, and one log before it.
    case logMatching = "log matching"
    /// A leader has every committed entry.
    case leaderCompleteness = "leader completeness"
    /// At each index all members apply the same entry and reach the same state.
    case stateMachineSafety = "state machine safety"
    /// At each index all members have the same membership.
    case membershipAgreement = "membership agreement"
    /// A read shows everything that was committed before it began.
    case realTime = "real time"
    /// The versions that a client sees never go back.
    case monotonicVersions = "monotonic versions"
    /// A command that a client sends several times applies once.
    case exactlyOnce = "exactly once"
    /// There is an order of the clients' operations that explains all answers.
    case linearizability
    /// A snapshot equals the state that the log gives.
    case snapshotFidelity = "snapshot fidelity"
    /// A reader that follows the published changes reaches the same state.
    case toldChanges = "told changes"
    /// The same question about the same state, for instance to a planner, has the same answer.
    case determinism
    /// A rule that the workload sets for the states of its machine.
    case stateInvariant = "state invariant"
    /// A member with an undamaged disk can open it and continue.
    case wholeness
    /// A member that lost its disk does not pass for the one that it was.
    case identity
    /// Once the faults have ended, the group agrees, answers its clients and is repaired.
    case liveness
  }
}
