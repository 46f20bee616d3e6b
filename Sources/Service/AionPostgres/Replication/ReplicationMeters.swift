package import AionRPC

/// Counters of this member's replication streams since the process started.
package struct ReplicationMeters: Sendable {
  package let sessionsStarted = Meter()
  /// Streams that the client ended, or that ended at shutdown.
  package let sessionsSucceeded = Meter()
  /// Streams that ended with an error or a timeout.
  package let sessionsFailed = Meter()
  /// Streams on a slot that had been used before.
  package let reconnects = Meter()
  package let bytesSent = Meter()
  /// Standby status updates received.
  package let statusUpdates = Meter()
  package let rowsSent = Meter()
  /// Full copies of the catalog sent.
  package let copies = Meter()

  package init() {}
}
