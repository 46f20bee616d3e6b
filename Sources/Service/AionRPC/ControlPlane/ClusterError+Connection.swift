import AionModel
import AionPlane
import NIOSSL

extension ConnectionEnd {
  /// Whether the other side hung up at once, as it does when one of the two speaks TLS alone.
  var isHangUp: Bool { self == .unanswered || self == Self.hungUpBeforeTLS }

  private static let hungUpBeforeTLS = ConnectionEnd(
    NIOSSLError.handshakeFailed(.sslError([.eofDuringHandshake])))

  /// Whether another attempt at the same member would fail alike.
  var isFinal: Bool {
    switch self {
    case .refused(.unauthenticated), .refused(.cluster), .refused(.version), .tls: true
    case .refused, .closed, .unanswered, .fault, .network: false
    }
  }
}

extension ClusterError {
  static let unreadable = ClusterError.other(
    sqlState: "08P01", message: "the server answered something else than was asked; upgrade it")

  static func requestUnknown(at address: Address) -> ClusterError {
    .other(
      sqlState: "0A000",
      message: "the server at \(address) is of an older release, which does not know this request; "
        + "upgrade it")
  }

  /// Callers get `cancelled`. Unlike that, it leaves nothing to settle.
  static let cancelledUnsent = ClusterError.other(
    sqlState: "57014", message: "the write was cancelled before it was sent")

  /// As the public calls throw it.
  var forCaller: ClusterError { self == .cancelledUnsent ? .cancelled : withAdvice }

  static let queryUnknown = ClusterError.other(
    sqlState: "0A000", message: "the server does not know this query; upgrade it")

  static let answerTooLong = ClusterError.other(
    sqlState: "54000", message: RequestFailure.answerTooLong.description)

  init(_ end: ConnectionEnd, at address: Address) {
    let reason = "\(address): \(end)"
    self =
      switch end {
      case .refused(.unauthenticated): .other(sqlState: "28000", message: reason)
      // This is not `unreachable`, because that is retried.
      case .tls: .other(sqlState: "08001", message: reason)
      default: .unreachable(reason: reason)
      }
  }

  /// Whether another attempt may succeed, perhaps at another member.
  var isWorthAnother: Bool {
    switch self {
    case .closed, .storageFailed, .diskFull: true
    default: isTemporary && self != .outcomeUnknown
    }
  }
}
