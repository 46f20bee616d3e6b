public import AionModel

/// Limits and times of a process's connections.
public struct ConnectionLimits: Hashable, Sendable {
  /// The longest frame once both sides know each other. A proposal of the greatest length fits.
  public var frame = ByteCount.mebibytes(16)
  /// The longest frame before that.
  public var hello = ByteCount.kibibytes(4)
  /// How long a connection may take until its hello is answered.
  public var helloTime = Duration.seconds(5)
  /// Connections that a listener holds at a time; further callers are refused with that reason, or
  /// wait.
  public var connections = 4_096
  /// Connections beyond that limit which are accepted at a time, only to be refused with a reason.
  package static let standingRoom = 16
  /// Requests of one connection that are being worked on; further ones are refused.
  public var requestsInFlight = 4_096
  /// Bytes that may wait to be sent to another member; messages that do not fit are dropped.
  public var peerOutbox = ByteCount.mebibytes(32)
  /// Bytes that may wait to be sent to a client, or by a client to a server. A client that leaves
  /// more answers unread is disconnected; a request that does not fit fails.
  public var clientOutbox = ByteCount.mebibytes(32)
  /// How fast snapshots go to one peer, so that they leave room for everything else.
  public var snapshotBytesPerSecond = 128 << 20
  /// The pause before the next attempt to reach a member: at most the lower bound after the first
  /// failure, and twice as long after each further one, up to the upper bound.
  package var redialPauses = Duration.milliseconds(50)...Duration.milliseconds(500)
  /// After this long without data a side checks whether the other is alive; after twice as long it
  /// closes the connection.
  public var keepAlive = Duration.seconds(10)

  public init() {}
}
