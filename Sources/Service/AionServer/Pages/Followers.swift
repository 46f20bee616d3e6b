import AionRPC

// Clients that follow changes through PostgreSQL's replication protocol.

extension StatusPage {
  package struct Follower: Codable, Equatable {
    /// The name of its slot.
    package var slot: String
    /// The application name that the client gives; nil if it is not connected.
    package var application: String?
    /// The last log entry that the client has confirmed as durable.
    package var confirmed: UInt64
    /// The number of log entries that the client has not confirmed.
    package var lag: UInt64
  }
}

extension StatusPage {
  /// Counters of the streams to these clients since the member started.
  package struct Sessions: Codable, Equatable {
    package var started: UInt64
    package var succeeded: UInt64
    package var failed: UInt64
    package var reconnects: UInt64
    package var bytesSent: UInt64
    package var statusUpdates: UInt64

    init(_ counts: ServiceStatus.Streams) {
      (started, succeeded, failed) = (counts.started, counts.succeeded, counts.failed)
      (reconnects, bytesSent) = (counts.reconnects, counts.bytes)
      statusUpdates = counts.statusUpdates
    }
  }
}
