import AionModel
package import NIOCore
import NIOSSL

/// A connection on its event loop. It passes frames to its conversation, and detects when the other
/// side is dead.
final class Connection: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  let outbox: Outbox
  let limits: ConnectionLimits
  private(set) var channel: any Channel
  private var decoder: FrameDecoder
  private var conversation: any Conversation
  private var end: ConnectionEnd?
  private var keepAlive: RepeatedTask?
  /// Rounds of the keep-alive in which nothing was received.
  private var silentRounds = 0
  /// Whether a client has received a part of a frame in this round.
  private var hasReceivedPart = false
  private var lifeCheck: LifeCheck?
  /// Set on a member's side of a client's connection.
  private var uploads: (gate: UploadGate, credential: String)?

  /// Callbacks that wait for a sign of life from the other side.
  private struct LifeCheck {
    var waiting: [(Bool) -> Void]
    var timeout: Scheduled<Void>
  }

  init(
    _ channel: any Channel, limits: ConnectionLimits, outbox: ByteCount,
    conversation: any Conversation
  ) {
    self.channel = channel
    decoder = FrameDecoder(limit: limits.hello)
    self.limits = limits
    self.outbox = Outbox(channel: channel, limit: outbox)
    self.conversation = conversation
  }

  /// Puts the handlers of a connection into the pipeline of a channel that is being set up.
  static func install(
    on channel: any Channel, limits: ConnectionLimits, outbox: ByteCount,
    conversation: any Conversation
  ) throws {
    let connection = Connection(
      channel, limits: limits, outbox: outbox, conversation: conversation)
    try channel.pipeline.syncOperations.addHandler(connection)
  }
}

// MARK: For the conversation

extension Connection {
  /// Continues with another conversation, once both sides have introduced themselves. From now on
  /// longer frames are accepted, and a silent connection is closed.
  func converse(_ next: any Conversation) {
    decoder.limit = limits.frame
    conversation = next
    let bound = NIOLoopBound(self, eventLoop: channel.eventLoop)
    keepAlive = channel.eventLoop.scheduleRepeatedTask(
      initialDelay: TimeAmount(limits.keepAlive), delay: TimeAmount(limits.keepAlive)
    ) { _ in bound.value.checkKeepAlive() }
    next.began(on: self)
  }

  /// From now on long frames count in `MemoryBudget.requests` while they arrive.
  func limitUploads(of credential: String) { uploads = (UploadGate(), credential) }

  /// Closes the connection; the conversation gets the reason.
  func close(because end: ConnectionEnd) {
    if self.end == nil { self.end = end }
    outbox.close()
  }

  /// Whether every byte received so far was handled.
  var isBetweenFrames: Bool { decoder.isEmpty }

  /// How long a process may take to answer a check for life. It is shorter than the time that a new
  /// caller waits meanwhile (`ConnectionLimits.helloTime`).
  private var lifeTime: TimeAmount { TimeAmount(limits.helloTime / 5) }

  /// Checks whether the other side is still alive. If it does not answer, the connection is closed.
  ///
  /// - Parameter answer: Called once.
  func checkLife(_ answer: @escaping (Bool) -> Void) {
    guard end == nil else { return answer(false) }
    if lifeCheck != nil {
      lifeCheck?.waiting.append(answer)
      return
    }
    let timeout = channel.eventLoop.assumeIsolated().scheduleTask(in: lifeTime) {
      self.endLifeCheck(isAlive: false)
      // If it is alive after all, it must connect again: two processes must never be accepted as
      // one member.
      self.close(because: .fault(.silent))
    }
    lifeCheck = LifeCheck(waiting: [answer], timeout: timeout)
    _ = outbox.send(Frame(.ping, payload: Self.question), atOnce: true)
  }

  private func endLifeCheck(isAlive: Bool) {
    guard let check = lifeCheck.take() else { return }
    check.timeout.cancel()
    for answer in check.waiting { answer(isAlive) }
  }

  /// The payload of the ping, which its answer repeats. Other bytes are no sign of life, because
  /// the process may have sent them before it ended.
  private static let question = [UInt8]("alive?".utf8)

  /// Ends this connection without notifying its conversation, which continues on another event
  /// loop.
  func leave() {
    conversation = NoConversation()
    end = .closed
    channel.close(promise: nil)
  }

  /// The other side's certificate; nil without TLS, and for a caller without one.
  var peerCertificate: Certificate? {
    let shown = try? channel.pipeline.syncOperations.nioSSL_peerCertificate()
    return shown.map { Certificate($0) }
  }

  private func checkKeepAlive() {
    silentRounds = uploads?.gate.isWaiting == true ? 0 : silentRounds + 1
    if silentRounds > 2 {
      close(because: .fault(.silent))
    } else if silentRounds > 1 {
      _ = outbox.send(Frame(.ping))
    } else if hasReceivedPart {
      // On a slow link, a ping of the server waits behind the frames that it has sent. Servers send
      // no pong unasked: a client of another language may not expect one.
      _ = outbox.send(Frame(.pong))
    }
    hasReceivedPart = false
  }
}

// MARK: For the pipeline

extension Connection {
  func channelActive(context: ChannelHandlerContext) {
    outbox.connectionBegan()
    conversation.began(on: self)
    context.fireChannelActive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard end == nil else { return }
    var bytes = unwrapInboundIn(data)
    silentRounds = 0
    decoder.add(&bytes)
    do throws(FrameFault) {
      while end == nil, let frame = try decoder.next() {
        if frame.payload.count > MemoryBudget.smallLength { uploads?.gate.finish() }
        try handle(frame)
      }
    } catch {
      return close(because: .fault(error))
    }
    guard !decoder.isEmpty else { return }
    if let uploads, let length = decoder.expectedLength {
      uploads.gate.expect(length, from: uploads.credential, on: channel)
    }
    guard let client = conversation as? OpenRequests else { return }
    hasReceivedPart = true
    client.receivedPart()
  }

  private func handle(_ frame: Frame) throws(FrameFault) {
    switch frame.kind {
    case .ping: _ = outbox.send(Frame(.pong, payload: frame.payload))
    case .pong:
      if frame.payload == Self.question { endLifeCheck(isAlive: true) }
      (conversation as? OpenRequests)?.receivedPong()
    default: try conversation.received(frame, on: self)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    close(because: ConnectionEnd(error, shown: peerCertificate))
  }

  func channelInactive(context: ChannelHandlerContext) {
    outbox.connectionEnded()
    keepAlive?.cancel()
    endLifeCheck(isAlive: false)
    // A failed write may end the connection while received frames are still to be handled.
    let reason = end ?? .closed
    end = reason
    conversation.ended(reason)
    context.fireChannelInactive()
  }
}

extension ConnectionEnd {
  /// The end of a connection after an error of the network or of TLS.
  ///
  /// - Parameter shown: The other side's certificate.
  init(_ error: any Error, shown: Certificate? = nil) {
    self =
      switch error {
      case let fault as FrameFault: .fault(fault)
      case NIOSSLError.uncleanShutdown: .network("the connection was cut on the way")
      case NIOSSLError.handshakeFailed(.sslError([.eofDuringHandshake])):
        .network("the other side hung up before TLS came about; does it speak TLS?")
      case is NIOSSLError, is NIOSSLExtraError, is BoringSSLError:
        .tls(TLSComplaint.text(error, shown: shown, at: .now))
      default: .network(systemReason(of: error))
      }
  }
}

/// Why a connection of another protocol failed, in the same words.
package func connectionReason(of error: any Error, on channel: any Channel) -> String {
  let shown = try? channel.pipeline.syncOperations.nioSSL_peerCertificate()
  return "\(ConnectionEnd(error, shown: shown.map { Certificate($0) }))"
}

/// Ignores everything.
private final class NoConversation: Conversation {
  func began(on connection: Connection) {}
  func received(_ frame: Frame, on connection: Connection) throws(FrameFault) {}
  func ended(_ end: ConnectionEnd) {}
}
