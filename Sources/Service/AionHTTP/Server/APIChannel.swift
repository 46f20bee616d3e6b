import AionRPC
import HTTPTypes
import HummingbirdCore
import Logging
import NIOCore
import NIOHTTPTypes
import NIOSSL
import Synchronization

/// HTTP/1.1, over TLS with the certificates that are in force when the connection begins.
struct APIChannel: ServerChildChannel {
  struct Value: ServerChildChannelValue {
    let http: HTTP1Channel
    let parts: HTTP1Channel.Value

    var channel: any Channel { parts.channel }
  }

  let responder: Responder

  func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
    let keys = responder.keyring.current
    let peer = Peer(channel, keys)
    let http = HTTP1Channel(
      responder: { [responder] request, writer, _ in
        let reply = await responder.reply(to: request, from: peer)
        let body =
          request.method == .head
          ? ResponseBody() : ResponseBody(byteBuffer: ByteBuffer(bytes: reply.body))
        try await writer.write(response: reply.head, body: body)
      },
      configuration: .init(
        idleTimeout: TimeAmount(APILimits.silence),
        httpDecoderConfiguration: .init(
          maxHeaderFieldSize: APILimits.head, maxHeaderListSize: APILimits.head,
          maxHeaderFieldCount: 100)))
    return channel.eventLoop.makeCompletedFuture {
      try channel.syncOptions?.setOption(.tcpOption(.tcp_nodelay), value: 1)
      guard let context = keys.server else { return }
      try channel.pipeline.syncOperations.addHandler(NIOSSLServerHandler(context: context))
    }
    .flatMap { http.setup(channel: channel, logger: logger) }
    .map { Value(http: http, parts: $0) }
  }

  func handle(value: Value, logger: Logger) async {
    // Hummingbird would wait for the client to close its side.
    await withTaskCancellationHandler {
      await value.http.handle(value: value.parts, logger: logger)
    } onCancel: {
      value.channel.close(promise: nil)
    }
  }
}

/// The other side of one connection.
final class Peer: Sendable {
  let isEncrypted: Bool
  let address: String
  /// The authorities of the handshake.
  let authorities: Authorities
  private let channel: any Channel
  private let shown = Mutex<Certificate??>(nil)

  init(_ channel: any Channel, _ keys: Keyring.Keys) {
    (self.channel, authorities, isEncrypted) = (channel, keys.authorities, keys.server != nil)
    address = channel.remoteAddress?.ipAddress ?? ""
  }

  /// Ask after a request has come, when the handshake is over.
  func certificate() async throws -> Certificate? {
    guard isEncrypted else { return nil }
    if let known = shown.withLock({ $0 }) { return known }
    let certificate = try await channel.nioSSL_peerCertificate().get().map { Certificate($0) }
    shown.withLock { $0 = .some(certificate) }
    return certificate
  }
}

/// The limits of one request.
enum APILimits {
  /// Bytes of the request line and the headers.
  static let head = 16 << 10
  static let body = 8 << 20
  /// Lists and objects inside one another.
  static let nesting = 16
  /// For an idle connection, for the head of a request, for its body, and for reading the answer.
  static let silence = Duration.seconds(30)
  /// The time in which a member must find the leader.
  static let patience = Duration.seconds(10)
  static let longestWait = 60
  static let longestPage = 1_000
}
