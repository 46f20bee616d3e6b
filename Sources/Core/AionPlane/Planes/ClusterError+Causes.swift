package import AionModel

extension ClusterError {
  /// Whether the same call may succeed later, because the cluster is away, has no leader, or is
  /// overloaded.
  package var isTemporary: Bool {
    switch self {
    case .unreachable, .notLeader, .outcomeUnknown, .busy: true
    default: false
    }
  }

  /// Whether the client's role does not allow the call.
  package var isForbidden: Bool { sqlState == "42501" }

  package static func lacking(_ part: String) -> ClusterError {
    .other(sqlState: "08P01", message: "the member's answer lacks \(part)")  // protocol_violation
  }
}
