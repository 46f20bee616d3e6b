import NIOCore
package import NIOPosix

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Has a listener accept connections as `AcceptRoom` decides. Each connection needs a file
/// descriptor, and a process without any left cannot continue.
private final class AcceptGate: ChannelDuplexHandler {
  typealias InboundIn = any Channel
  typealias OutboundIn = Never

  private var room: AcceptRoom
  private var isOver = false

  init(limit: Int) { room = AcceptRoom(limit: limit) }

  func read(context: ChannelHandlerContext) { if room.mayAccept() { context.read() } }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    room.accepted()
    let bound = NIOLoopBound((gate: self, context: context), eventLoop: context.eventLoop)
    unwrapInboundIn(data).closeFuture.hop(to: context.eventLoop).whenComplete { _ in
      bound.value.gate.ended(bound.value.context)
    }
    context.fireChannelRead(data)
  }

  func channelInactive(context: ChannelHandlerContext) {
    isOver = true
    context.fireChannelInactive()
  }

  private func ended(_ context: ChannelHandlerContext) {
    if room.ended(), !isOver { context.read() }
  }
}

extension ServerBootstrap {
  /// Limits the number of connections, roughly; further ones wait until one ends. When the system
  /// has no descriptor left, the listener pauses.
  ///
  /// - Parameter shortage: Called with the reason when the system could not accept a connection.
  package func accepting(
    atMost limit: Int, shortage: @escaping @Sendable (String) -> Void = { _ in }
  ) -> ServerBootstrap {
    serverChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture {
        #if os(Linux)
          // Connections inherit it. With megabytes in the kernel, a steady reader would seem to
          // take nothing for seconds.
          try? channel.syncOptions?.setOption(
            .tcpOption(.init(rawValue: TCP_NOTSENT_LOWAT)), value: .init(MemoryBudget.chunkLength))
        #endif
        let pause = AcceptBackoffHandler(shouldForwardIOErrorCaught: false) { error in
          guard [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(error.errnoCode) else { return nil }
          shortage(systemReason(of: error))
          return .milliseconds(100)
        }
        try channel.pipeline.syncOperations.addHandlers([pause, AcceptGate(limit: limit)])
      }
    }
  }
}
