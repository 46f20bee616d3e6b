import AionRPC
import NIOCore
import NIOPosix

/// Connections to other processes, by address. Only its event loop may use it.
final class Links {
  typealias Receiver = @Sendable (Packet, any Channel) -> Void

  /// Called with the address of a connection that has ended.
  var closed: (String) -> Void = { _ in }
  private let loop: any EventLoop
  private let receiver: Receiver
  private var channels: [String: EventLoopFuture<any Channel>] = [:]

  init(on loop: any EventLoop, receiver: @escaping Receiver) {
    (self.loop, self.receiver) = (loop, receiver)
  }

  /// Connects if there is no connection. After a failure, that is tried again a moment later.
  func channel(to address: String) -> EventLoopFuture<any Channel> {
    if let channel = channels[address] { return channel }
    let target = Address(address) ?? Address(host: address, port: 0)
    let channel = ClientBootstrap(group: loop).connectTimeout(.seconds(1))
      .channelInitializer { [receiver] in $0.receivePackets(by: receiver) }
      .connect(host: target.host, port: target.port)
    channels[address] = channel
    channel.flatMap(\.closeFuture).assumeIsolated().whenComplete { [self] _ in
      closed(address)
      loop.assumeIsolated().scheduleTask(in: .milliseconds(20)) { self.channels[address] = nil }
    }
    return channel
  }

}

extension Channel {
  /// A packet is its length in four bytes, and its fields.
  func send(_ packet: Packet) {
    var buffer = allocator.buffer(capacity: 256)
    _ = try? buffer.writeLengthPrefixed(as: UInt32.self) { body in
      let start = body.writerIndex
      body.put(packet)
      return body.writerIndex - start
    }
    writeAndFlush(buffer, promise: nil)
  }

  func receivePackets(by receiver: @escaping Links.Receiver) -> EventLoopFuture<Void> {
    eventLoop.makeCompletedFuture {
      try syncOptions?.setOption(.tcpOption(.tcp_nodelay), value: 1)
      try pipeline.syncOperations.addHandler(
        ByteToMessageHandler(PacketDecoder(receiver: receiver), maximumBufferSize: 256 << 20))
    }
  }
}

private struct PacketDecoder: ByteToMessageDecoder {
  typealias InboundOut = Never
  let receiver: Links.Receiver

  func decode(context: ChannelHandlerContext, buffer: inout ByteBuffer) -> DecodingState {
    guard var body = buffer.readLengthPrefixedSlice(as: UInt32.self) else { return .needMoreData }
    if let packet = try? Packet(from: &body) {
      receiver(packet, context.channel)
    } else {
      context.close(promise: nil)
    }
    return .continue
  }
}
