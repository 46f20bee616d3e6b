import AionModel
import AionNode

/// A client that sends one request after another, and retries when no answer comes.
struct Client<Load: Workload> {
  let id: ClientID
  /// The member that it asks.
  var target: ReplicaID = 1
  /// Counts the attempts and the pauses. Answers and alarms of earlier ones are ignored.
  var attempt = 0
  var current: Current?
  /// Whether it was refused, and waits before it retries.
  var isPausing = false

  init(_ id: ClientID) { self.id = id }

  /// The operation in progress.
  struct Current {
    var operation: Operation<Load.Machine.Command, Load.Query>
    var attempts = 0
    /// Whether an attempt has ended without an answer, so that the operation may have been
    /// executed.
    var isUncertain = false
  }

  /// A member's answer.
  enum Reply {
    case applied(at: LogIndex, Result<Load.Machine.Outcome, ClusterError>)
    case answered(at: LogIndex, Load.Answer)
    /// Refused by the member, not by the state machine.
    case refused(ClusterError)
  }

  static var mostAttempts: Int { 40 }
}

extension ClusterError {
  /// Whether a member with this answer has not executed the request, and never will.
  var isCertainRefusal: Bool {
    switch self {
    case .notLeader, .busy, .diskFull: true
    default: false
    }
  }
}
