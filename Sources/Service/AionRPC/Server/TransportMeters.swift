package import AionModel
package import Synchronization

/// Counts of a process's transport since it was started. They are for people only, and nothing
/// depends on them.
public final class TransportMeters: Sendable {
  /// Connections that were accepted, from members and clients.
  public let acceptedConnections = Meter()
  /// Accepted connections that have ended.
  public let endedConnections = Meter()
  /// Connections that were refused because the limit was reached.
  public let excessConnections = Meter()
  /// Callers whose TLS handshake failed: no TLS, or an invalid certificate.
  public let failedHandshakes = Meter()
  /// Callers that were refused, for example for a wrong cluster or token.
  public let refusedHellos = Meter()
  /// Connections that were closed because of a protocol error or silence.
  public let faults = Meter()
  /// Messages that were sent to other members.
  public let sentEnvelopes = Meter()
  /// Messages that were dropped, because there was no connection to the member or no room in its
  /// outbox.
  public let droppedEnvelopes = Meter()
  /// Messages that were received from other members.
  public let receivedEnvelopes = Meter()
  /// The length of the messages that were sent to other members, in bytes.
  public let sentEnvelopeBytes = Meter()
  /// The length of the messages that were received from other members, in bytes.
  public let receivedEnvelopeBytes = Meter()
  /// Attempts to connect to other members: two connections to each, one of them for snapshots. Each
  /// has succeeded, has failed, or is in progress.
  public let startedSessions = Meter()
  /// Connections to other members that were established.
  public let succeededSessions = Meter()
  /// Attempts to connect to other members that failed.
  public let failedSessions = Meter()
  /// Connections to members that succeeded and were not the first to that member.
  public let reconnects = Meter()
  /// Requests of clients.
  public let requests = Meter()
  /// Requests that the client's role does not allow.
  public let forbiddenRequests = Meter()

  /// Of the writes and short reads, which need no task.
  package let latencies = Mutex(LatencyCounts())

  public init() {}

  /// The number of open connections.
  public var openConnections: UInt64 {
    // In this order: no more have ended than were accepted before.
    let ended = endedConnections.value
    let accepted = acceptedConnections.value
    return accepted - min(accepted, ended)
  }
}

/// A number that only grows.
public final class Meter: Sendable {
  private let count = Atomic<UInt64>(0)

  public init() {}

  /// The count since the process was started.
  public var value: UInt64 { count.load(ordering: .relaxed) }

  package func add(_ amount: UInt64 = 1) { count.add(amount, ordering: .relaxed) }
}
