package import AionSQL

/// The reason why a PostgreSQL server gave no usable answer.
package enum ClientFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// Carries the reason from the system or from TLS.
  case unreachable(String)
  case silent(Duration)
  case closed
  /// The server's own error.
  case refused(PostgresError)
  /// The server violated PostgreSQL's protocol.
  case malformed
  /// The server answers but is unsuitable. The text says what to do.
  case unfit(String)

  package var description: String {
    switch self {
    case .unreachable(let reason): reason
    case .silent(let time):
      time < .seconds(1)
        ? "no answer within \(Int(time / .milliseconds(1))) ms"
        : "no answer within \(Int(time / .seconds(1))) s"
    case .closed: "the server closed the connection"
    case .refused(let error):
      // PostgreSQL ends details and hints with a full stop, but not messages.
      [error.detail, error.hint].compactMap { $0 }.reduce(error.message) { text, sentence in
        text.hasSuffix(".") ? "\(text) \(sentence)" : "\(text). \(sentence)"
      }
    case .malformed: "it does not speak PostgreSQL's protocol"
    case .unfit(let reason): reason
    }
  }
}
