package import AionRPC

/// What the clients that follow the control plane got from this member since it started.
package struct ReplicationMeters: Sendable {
  package let sessionsStarted = Meter()
  /// Ended by the client, or with this member.
  package let sessionsSucceeded = Meter()
  /// Ended by an error, or because the client was silent for too long.
  package let sessionsFailed = Meter()
  /// Those of `sessionsStarted` whose slot had one before.
  package let reconnects = Meter()
  package let bytesSent = Meter()
  /// What clients said of how far they are.
  package let statusUpdates = Meter()
  package let rowsSent = Meter()
  /// Times that all rows of the catalog were sent anew.
  package let copies = Meter()

  package init() {}
}
