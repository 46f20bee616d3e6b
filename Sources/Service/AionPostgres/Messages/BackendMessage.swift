package import AionSQL

/// A message to a client.
package enum BackendMessage: Hashable, Sendable {
  case authentication(Authentication)
  /// The client requested a newer minor version, or unknown protocol options.
  case negotiateProtocolVersion(unknownOptions: [String])
  case parameterStatus(name: String, value: String)
  case backendKey(ProcessKey)
  case readyForQuery(TransactionStatus)

  case rowDescription([ResultColumn], formats: [ValueFormat])
  /// Values as text; nil for null.
  case textRow([String?])
  /// Messages that another thread has already encoded, such as the rows of a query.
  case rows(RowPart)
  /// Values in the formats that the client asked for; nil for null.
  case row([[UInt8]?])
  case commandComplete(String)
  case emptyQueryResponse
  case error(PostgresError)
  case notice(PostgresError)

  case parseComplete
  case bindComplete
  case closeComplete
  case noData
  case portalSuspended
  case parameterDescription([TypeID])

  case copyOut(columns: Int)
  case copyData(String)
  case copyDone
  /// Begins a replication stream.
  case copyBoth

  package enum Authentication: Hashable, Sendable {
    case okay
    case mechanisms([String])
    case continuation(String)
    case final(String)
  }

  package enum TransactionStatus: Character, Hashable, Sendable {
    case idle = "I"
    case inTransaction = "T"
    case failed = "E"
  }
}
