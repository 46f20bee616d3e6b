package import AionModel
package import AionPlane

/// A request to a group, with the properties that decide which member to ask, and whether to ask
/// again.
package protocol GroupRequest: WireMessage, Sendable {
  /// Whether the request may be repeated, because a repetition has no further effect.
  var mayBeRepeated: Bool { get }
  /// Whether the answer is short and quick, and the request can be repeated: a write because of its
  /// session.
  var isShort: Bool { get }
  /// Whether it may go to a new leader while the old one has not answered.
  var isMovable: Bool { get }
  /// Whether it writes in a session, or closes one.
  var isOfSession: Bool { get }

  /// Its error if it names an index of another era than the client has now.
  func refusal(inEra era: () -> Era) -> ClusterError?
}

extension GroupRequest {
  package var isMovable: Bool { mayBeRepeated }
  package var isOfSession: Bool { false }

  package func refusal(inEra era: () -> Era) -> ClusterError? { nil }
}

extension Operation: GroupRequest {
  package var mayBeRepeated: Bool {
    switch self {
    case .read, .snapshot, .changes, .status, .heartbeat: true
    case .propose, .manage: false
    }
  }

  package var isMovable: Bool {
    guard case .propose(let batch) = self else { return mayBeRepeated }
    return if case .applyOnce? = batch.commands.first { true } else { batch.stamp != nil }
  }

  package var isOfSession: Bool {
    guard case .propose(let batch) = self else { return false }
    return if case .closeSession? = batch.commands.first { true } else { batch.stamp != nil }
  }

  package var isShort: Bool {
    switch self {
    case .propose, .read, .status, .heartbeat: true
    case .snapshot, .changes, .manage: false
    }
  }
}
