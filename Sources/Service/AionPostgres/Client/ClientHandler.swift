import AionRPC
package import NIOCore
import NIOSSL

/// Runs a `PrimarySession` over a channel. The login and each statement are written to the channel
/// as a `Question`, one at a time.
package final class ClientHandler: ChannelDuplexHandler {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundIn = Question
  package typealias OutboundOut = ByteBuffer

  package struct Question: Sendable {
    /// nil requests the login, whose rows are the settings that the server reports.
    var statement: String?
    var answer: EventLoopPromise<[PrimarySession.Row]>

    package init(_ statement: String?, answer: EventLoopPromise<[PrimarySession.Row]>) {
      self.statement = statement
      self.answer = answer
    }
  }

  /// How the server's certificate is checked.
  package struct Protection: Sendable {
    var context: NIOSSLContext
    /// nil for an IP address.
    var host: String?
  }

  private var session: PrimarySession
  private let protection: Protection?
  private let timeLimit: Duration
  private var waiting: Question?
  private var deadline: Scheduled<Void>?
  private var isProtected = false
  private var fault = ClientFault.closed

  /// - Parameter timeLimit: Applies to the login and to each statement.
  package init(_ terms: PrimarySession.Terms, _ protection: Protection?, timeLimit: Duration) {
    session = PrimarySession(terms)
    self.protection = protection
    self.timeLimit = timeLimit
  }

  package func channelInactive(context: ChannelHandlerContext) {
    settle(.failure(fault))
    context.fireChannelInactive()
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    end(with: .unreachable(connectionReason(of: error, on: context.channel)), context)
  }

  package func write(
    context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
  ) {
    let question = unwrapOutboundIn(data)
    guard waiting == nil else {
      promise?.fail(ClientFault.unfit("another statement is being executed"))
      return
    }
    waiting = question
    deadline = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(timeLimit)) {
      [weak self, timeLimit] in self?.end(with: .silent(timeLimit), context)
    }
    let bytes = question.statement.map { session.query($0) } ?? session.begin()
    context.write(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: promise)
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    if isProtected, session.binding == nil { session.binding = binding(context) }
    do throws(ClientFault) {
      for step in try session.receive(unwrapInboundIn(data).readableBytesView) {
        try perform(step, context)
      }
    } catch {
      end(with: error, context)
    }
  }

  private func perform(
    _ step: PrimarySession.Step, _ context: ChannelHandlerContext
  ) throws(ClientFault) {
    switch step {
    case .send(let bytes): send(bytes, context)
    case .protect: try protect(context)
    case .rows(let rows): settle(.success(rows))
    }
  }

  private func protect(_ context: ChannelHandlerContext) throws(ClientFault) {
    guard let protection else { throw .malformed }
    do {
      try context.pipeline.syncOperations.addHandler(
        try NIOSSLClientHandler(context: protection.context, serverHostname: protection.host),
        position: .before(self))
    } catch {
      throw .unfit("cannot speak TLS: \(error)")
    }
    isProtected = true
  }

  private func binding(_ context: ChannelHandlerContext) -> [UInt8]? {
    let certificate = try? context.pipeline.syncOperations.nioSSL_peerCertificate()
    let bytes = try? certificate?.toDERBytes()
    return bytes.flatMap(ServerEndPoint.binding)
  }

  private func send(_ bytes: [UInt8], _ context: ChannelHandlerContext) {
    context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: nil)
  }

  private func settle(_ answer: Result<[PrimarySession.Row], ClientFault>) {
    deadline?.cancel()
    deadline = nil
    waiting.take()?.answer.completeWith(answer.mapError { $0 as any Error })
  }

  private func end(with fault: ClientFault, _ context: ChannelHandlerContext) {
    self.fault = fault
    settle(.failure(fault))
    context.close(promise: nil)
  }
}
