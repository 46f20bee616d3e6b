package import AionCatalog
package import AionModel

/// A client's request (aion.v1.Request). The transport carries it, and only the service interprets
/// it.
package struct Request: Hashable, Sendable {
  /// How long the client waits; after that the request is cancelled on both sides.
  package var timeout: Duration
  /// Items that may be sent before the client gives further credit.
  package var credit: Int
  /// The encoded request, such as an `Operation`.
  package var payload: [UInt8]
  /// Whether a member that does not lead passes the request on to the leader: the client does not
  /// reach the leader itself. It is passed on once.
  package var mayBePassedOn = false
  /// The client for which a member passes the request on.
  package var author: ChangeOrigin.Author?

  package init(_ payload: [UInt8], timeout: Duration, credit: Int = 0) {
    self.payload = payload
    self.timeout = timeout
    self.credit = credit
  }
}

/// The last answer to a request (aion.v1.Response).
package enum Response: Hashable, Sendable {
  case answer([UInt8])
  case failure(RequestFailure)
}

/// Why a request was not answered; the service's own refusals are answers.
package enum RequestFailure: Error, Hashable, Sendable, CustomStringConvertible {
  /// The client's role does not allow it.
  case forbidden(needs: ClientRole, has: ClientRole)
  /// The client's credentials do not allow it to act for the node.
  case foreignNode(NodeID)
  /// The time that the client gave is over. Whether anything was done is not known.
  case timedOut
  /// Too many requests of this connection are being worked on; nothing was done.
  case tooManyRequests(limit: Int)
  /// The service does not know this request; it had no effect.
  case notUnderstood(String)
  /// The answer is longer than the client takes.
  case answerTooLong
  /// The connection ended first. Whether anything was done is not known.
  case disconnected(ConnectionEnd)
  /// The caller's task was cancelled. Whether anything was done is not known.
  case cancelled

  package var description: String {
    switch self {
    case .forbidden(let needs, let has):
      Self.words(needs: needs, has: "\(has)")
    case .foreignNode(let node):
      "only node \(node) itself, by its certificate (aionctl certs node \(node)), and admins speak "
        + "for it"
    case .timedOut: "no answer in time; whether anything was done is not known"
    case .tooManyRequests(let limit):
      "\(limit) requests of this connection are being worked on; wait for some"
    case .notUnderstood(let reason): "the request is not understood: \(reason)"
    case .answerTooLong: "the answer is longer than the client takes"
    case .disconnected(let end): "the connection ended: \(end)"
    case .cancelled: "the caller stopped waiting"
    }
  }
}

extension RequestFailure {
  static func words(needs: ClientRole, has: String) -> String {
    "this needs the role \(needs), the client has \(has); use another certificate or token"
  }
}
