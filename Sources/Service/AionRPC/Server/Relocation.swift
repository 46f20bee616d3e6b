import AionModel
import NIOCore
import NIOPosix

/// Moves an accepted connection to another event loop. Which one is right is known only after the
/// caller's hello.
struct Relocation: Sendable {
  let loop: any EventLoop
  let connections: OpenConnections

  /// Moves a connection whose caller was just accepted; its conversation here gets no further
  /// events. Bytes that the caller sends meanwhile wait in the socket.
  ///
  /// - Parameter next: The conversation there.
  /// - Returns: false when it stays: it is there already, or has ended. A connection with TLS, or
  ///   with bytes that were received and not handled, cannot be moved.
  func move(
    _ connection: Connection, review: @escaping OpenConnections.Review,
    _ next: @escaping @Sendable () -> any Conversation
  ) -> Bool {
    guard connection.channel.eventLoop !== loop,
      connection.isBetweenFrames, let slot = connections.slot(of: connection.channel),
      let socket = PlainSocket(of: connection.channel)?.copy()
    else { return false }
    let limits = connection.limits
    ClientBootstrap(group: loop)
      .channelInitializer { [connections] channel in
        channel.eventLoop.makeCompletedFuture {
          guard connections.add(channel, with: slot) else { throw ChannelError.ioOnClosedChannel }
          try Connection.install(
            on: channel, limits: limits, outbox: limits.clientOutbox, conversation: next())
          connections.setReview(of: channel, review)
          // The keys may have changed during the move.
          connections.review(channel)
        }
      }
      // From here on the channel owns the socket.
      .withConnectedSocket(socket)
      .whenFailure { _ in }
    connection.leave()
    return true
  }
}

/// A connection that has just been moved: its caller has been accepted.
final class RelocatedConversation: Conversation {
  private let next: () -> any Conversation

  init(_ next: @escaping () -> any Conversation) { self.next = next }

  func began(on connection: Connection) { connection.converse(next()) }

  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {
    throw .unexpected(frame.kind)
  }

  func ended(_ end: ConnectionEnd) {}
}
