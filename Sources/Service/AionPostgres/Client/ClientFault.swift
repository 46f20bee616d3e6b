package import AionSQL

/// Why a PostgreSQL server gave no answer that is of use.
package enum ClientFault: Error, Hashable, Sendable, CustomStringConvertible {
  /// With the reason of the system or of TLS.
  case unreachable(String)
  case silent(Duration)
  case closed
  /// The server's own error.
  case refused(PostgresError)
  /// It does not keep to PostgreSQL's protocol.
  case malformed
  /// It answers, and is not what is needed; with what to do.
  case unfit(String)

  /// For people.
  package var description: String {
    switch self {
    case .unreachable(let reason): reason
    case .silent(let time):
      time < .seconds(1)
        ? "no answer within \(Int(time / .milliseconds(1))) ms"
        : "no answer within \(Int(time / .seconds(1))) s"
    case .closed: "the server closed the connection"
    case .refused(let error):
      // PostgreSQL ends its details and hints with a full stop, its messages not.
      [error.detail, error.hint].compactMap { $0 }.reduce(error.message) { text, sentence in
        text.hasSuffix(".") ? "\(text) \(sentence)" : "\(text). \(sentence)"
      }
    case .malformed: "it does not speak PostgreSQL's protocol"
    case .unfit(let reason): reason
    }
  }
}
