import AionModel
import AionRPC
import NIOCore
import NIOPosix
import Testing

/// A client that sends several frames in one write, so that the server reads them together.
struct ScriptedClient {
  private let channel: any Channel
  private var frames: AsyncStream<Frame>.Iterator
  private var last: ExchangeID = 0

  /// Connects, and waits for the welcome.
  init(to endpoint: Endpoint) async throws {
    let (stream, received) = AsyncStream<Frame>.makeStream()
    frames = stream.makeAsyncIterator()
    channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(Reader(received))
        }
      }
      .connect(host: endpoint.address.host, port: endpoint.address.port).get()
    let hello = Hello(
      cluster: nil, caller: .client(name: "test", token: nil), frameLimit: Reader.limit)
    try await send([Frame(.hello, payload: hello.encoded())])
    try #require(await next().kind == .welcome)
  }

  /// Sends the operations, and waits until the server has handled them.
  ///
  /// - Returns: The responses that came meanwhile.
  @discardableResult
  mutating func ask(_ operations: [Operation]) async throws -> [OperationAnswer?] {
    try await ask(encoded: operations.map { $0.encoded() })
  }

  @discardableResult
  mutating func ask(encoded operations: [[UInt8]]) async throws -> [OperationAnswer?] {
    let requests = operations.map { operation in
      last.rawValue += 1
      let request = Request(operation, timeout: .seconds(600))
      return Frame(.request, exchange: last, payload: request.encoded())
    }
    try await send(requests)
    // Two pings in turn: the second comes after the iteration that has read the last request.
    var answers: [OperationAnswer?] = []
    for _ in 1...2 {
      try await send([Frame(.ping)])
      while case let frame = try await next(), frame.kind != .pong {
        answers.append(try OperationAnswer(response: frame))
      }
    }
    return answers
  }

  private func send(_ frames: [Frame]) async throws {
    var buffer = ByteBuffer()
    for frame in frames { buffer.writeFrame(frame) }
    try await channel.writeAndFlush(buffer).get()
  }

  /// The next frame, without the server's own pings.
  private mutating func next() async throws -> Frame {
    while true {
      let frame = await frames.next()
      if frame?.kind != .ping { return try #require(frame) }
    }
  }

  private final class Reader: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    static let limit = ByteCount.mebibytes(1)
    private var decoder = FrameDecoder(limit: limit)
    private let received: AsyncStream<Frame>.Continuation

    init(_ received: AsyncStream<Frame>.Continuation) { self.received = received }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var bytes = unwrapInboundIn(data)
      decoder.add(&bytes)
      while let frame = try? decoder.next() { received.yield(frame) }
    }

    func channelInactive(context: ChannelHandlerContext) { received.finish() }
  }
}
