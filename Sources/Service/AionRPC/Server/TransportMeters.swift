package import AionModel
package import Synchronization

/// Counts of a process's transport since it was started. They are for people only, and nothing
/// depends on them.
package final class TransportMeters: Sendable {
  /// Connections that were accepted, from members and clients.
  package let acceptedConnections = Meter()
  /// Accepted connections that have ended.
  package let endedConnections = Meter()
  /// Connections that were refused because the limit was reached.
  package let excessConnections = Meter()
  /// Callers whose TLS handshake failed: no TLS, or an invalid certificate.
  package let failedHandshakes = Meter()
  /// Callers that were refused, for example for a wrong cluster or token.
  package let refusedHellos = Meter()
  /// Connections that were closed because of a protocol error or silence.
  package let faults = Meter()
  /// Messages that were sent to other members.
  package let sentEnvelopes = Meter()
  /// Messages that were dropped, because there was no connection to the member or no room in its
  /// outbox.
  package let droppedEnvelopes = Meter()
  /// Messages that were received from other members.
  package let receivedEnvelopes = Meter()
  /// The length of the messages that were sent to other members, in bytes.
  package let sentEnvelopeBytes = Meter()
  /// The length of the messages that were received from other members, in bytes.
  package let receivedEnvelopeBytes = Meter()
  /// Attempts to connect to other members: two connections to each, one of them for snapshots. Each
  /// has succeeded, has failed, or is in progress.
  package let startedSessions = Meter()
  /// Connections to other members that were established.
  package let succeededSessions = Meter()
  /// Attempts to connect to other members that failed.
  package let failedSessions = Meter()
  /// Connections to members that succeeded and were not the first to that member.
  package let reconnects = Meter()
  /// Requests of clients.
  package let requests = Meter()
  /// Requests that the client's role does not allow.
  package let forbiddenRequests = Meter()

  /// Of the writes and short reads, which need no task.
  package let latencies = Mutex(LatencyCounts())

  package init() {}

  /// The number of open connections.
  package var openConnections: UInt64 {
    // In this order: no more have ended than were accepted before.
    let ended = endedConnections.value
    let accepted = acceptedConnections.value
    return accepted - min(accepted, ended)
  }
}

/// A number that only grows.
package final class Meter: Sendable {
  private let count = Atomic<UInt64>(0)

  package init() {}

  /// The count since the process was started.
  package var value: UInt64 { count.load(ordering: .relaxed) }

  package func add(_ amount: UInt64 = 1) { count.add(amount, ordering: .relaxed) }
}
