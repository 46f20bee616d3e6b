/// One side's handling of the frames of a connection. Called on the connection's event loop only.
protocol Conversation: AnyObject {
  /// The connection is established; frames may be sent.
  func began(on connection: Connection)
  /// - Throws: The other side's mistake; the connection is then closed.
  func received(_ frame: Frame, on connection: Connection) throws(FrameFault)
  /// The connection has ended. Called once, whichever side closed it.
  func ended(_ end: ConnectionEnd)
}

/// Why a connection is over.
public enum ConnectionEnd: Error, Hashable, Sendable, CustomStringConvertible {
  /// One of the two sides closed the connection.
  case closed
  /// The other side closed it without having sent anything.
  case unanswered
  case fault(FrameFault)
  /// The caller was refused.
  case refused(HelloRefusal)
  /// The other side could not be reached, or the connection was lost; with the system's reason.
  case network(String)
  /// One side did not accept the other's certificate, or the other side does not speak TLS; another
  /// attempt will fail as well.
  case tls(String)

  public var description: String {
    switch self {
    case .closed: "the other side closed the connection"
    case .unanswered:
      "the other side hung up without a word; does it want TLS, or has it no room for more?"
    case .fault(let fault): fault.description
    case .refused(let refusal): refusal.description
    case .network(let reason): reason
    case .tls(let reason): "TLS: \(reason)"
    }
  }
}
