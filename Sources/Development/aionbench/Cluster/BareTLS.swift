import AionRPC
import NIOCore
import NIOEmbedded
import NIOSSL

/// The client's side of TLS to a server on loopback, for a caller that has its own socket.
struct BareTLS {
  private let channel: EmbeddedChannel

  /// Nil for plaintext.
  init?(_ security: TransportSecurity) throws {
    guard case .tls(let files) = security else { return nil }
    channel = EmbeddedChannel(
      handler: try NIOSSLClientHandler(context: files.clientContext(), serverHostname: nil))
    try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 0)).wait()
  }

  /// Passes all bytes that are due for the server to `send`, those of the handshake included.
  func encrypt(
    _ bytes: UnsafeRawBufferPointer, _ send: (UnsafeRawBufferPointer) throws -> Void
  ) throws {
    if !bytes.isEmpty { channel.writeAndFlush(ByteBuffer(bytes: bytes), promise: nil) }
    while let records = try channel.readOutbound(as: ByteBuffer.self) {
      try records.withUnsafeReadableBytes(send)
    }
  }

  func decrypt(_ bytes: UnsafeRawBufferPointer, _ take: (UnsafeRawBufferPointer) -> Void) throws {
    channel.pipeline.fireChannelRead(ByteBuffer(bytes: bytes))
    channel.pipeline.fireChannelReadComplete()
    try channel.throwIfErrorCaught()
    while let plain = try channel.readInbound(as: ByteBuffer.self) {
      plain.withUnsafeReadableBytes(take)
    }
  }

  func close() {
    channel.close(promise: nil)
    // The handler waits for the server's last record until a timeout.
    channel.embeddedEventLoop.advanceTime(by: .hours(1))
  }
}
