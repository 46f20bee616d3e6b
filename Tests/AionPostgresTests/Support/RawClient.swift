import AionPostgres
import AionRPC
import AionSQL
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import Testing

/// A connection whose messages a test reads one by one.
struct RawClient {
  private final class Handler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let received: AsyncStream<UInt8>.Continuation
    private let count: Count

    init(_ received: AsyncStream<UInt8>.Continuation, _ count: Count) {
      self.received = received
      self.count = count
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let bytes = unwrapInboundIn(data).readableBytesView
      count.value.add(bytes.count, ordering: .relaxed)
      for byte in bytes { received.yield(byte) }
    }

    func channelInactive(context: ChannelHandlerContext) { received.finish() }
  }

  private final class Count: Sendable {
    let value = Atomic(0)
  }

  /// A query that outlasts any test and needs no I/O.
  static let endless =
    "SELECT count(*) FROM generate_series(1, 100000) a, generate_series(1, 100000) b"

  let channel: any Channel
  private var bytes: AsyncStream<UInt8>.Iterator
  private let received: Count
  private var taken = 0

  init(to server: PostgresServer) async throws { try await self.init(at: server.address) }

  init(at address: Address) async throws {
    let (received, continuation) = AsyncStream<UInt8>.makeStream()
    bytes = received.makeAsyncIterator()
    let count = Count()
    self.received = count
    channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(Handler(continuation, count))
        }
      }
      .connect(host: address.host, port: address.port).get()
  }

  /// Upgrades the connection to TLS.
  mutating func protect(by context: NIOSSLContext) async throws {
    // 80877103, the code of that request.
    try await send([4, 0xD2, 0x16, 0x2F])
    let answer = await take(1)
    try #require(answer == [UInt8(ascii: "S")])
    try await channel.eventLoop.submit { [channel] in
      try channel.pipeline.syncOperations.addHandler(
        try NIOSSLClientHandler(context: context, serverHostname: nil), position: .first)
    }.get()
  }

  /// Logs in without a password.
  ///
  /// - Parameter options: Further names and values, each terminated by a zero byte.
  /// - Returns: The key for cancel requests.
  mutating func login(_ options: String = "") async throws -> [UInt8] {
    try await send([0, 3, 0, 0] + Array("user\0admin\0database\0aion\0\(options)\0".utf8))
    let key = try await next("K")
    _ = try await next("Z")
    return key
  }

  /// Connects and logs in as a role.
  init(
    to server: PostgresServer, as role: String, password: String, _ options: String = ""
  ) async throws {
    try await self.init(to: server)
    try await send([0, 3, 0, 0] + Array("user\0\(role)\0database\0aion\0\(options)\0".utf8))
    _ = try await next("R")
    var exchange = try #require(
      SCRAMClient(password: password, mechanisms: ["SCRAM-SHA-256"], nonce: "abcdef", binding: nil))
    let first = Array(exchange.firstMessage.utf8)
    try await send(Array("SCRAM-SHA-256".utf8) + [0, 0, 0, 0, UInt8(first.count)] + first, as: "p")
    let question = String(decoding: try await next("R").dropFirst(4), as: UTF8.self)
    try await send(Array((exchange.answer(to: question) ?? "").utf8), as: "p")
    let refusal = try await answer()
    guard refusal.isEmpty else { throw PostgresError(.invalidAuthorization, refusal) }
  }

  /// Sends a simple query, and reads its `answer`.
  @discardableResult
  mutating func ask(_ text: String) async throws -> String {
    try await query(text)
    return try await answer()
  }

  /// The values of rows of one column, and the code and message of an error, up to the end of
  /// a query or of the session.
  mutating func answer() async throws -> String {
    var parts: [String] = []
    while true {
      let (letter, body) = try await next()
      if letter == "D" { parts.append(String(decoding: body.dropFirst(6), as: UTF8.self)) }
      let fields =
        letter == "E" ? body.split(separator: 0).map { String(decoding: $0, as: UTF8.self) } : []
      parts += fields.filter { $0.first == "C" || $0.first == "M" }.map { String($0.dropFirst()) }
      if letter == "Z" || fields.first == "SFATAL" { return parts.joined(separator: " ") }
    }
  }

  /// - Returns: Whether the server closes the connection without a reply, as it should.
  static func cancel(_ key: [UInt8], on server: PostgresServer) async throws -> Bool {
    try await cancel(key, at: server.address)
  }

  static func cancel(_ key: [UInt8], at address: Address) async throws -> Bool {
    var client = try await RawClient(at: address)
    // 80877102, the code of such a request.
    try await client.send([4, 0xD2, 0x16, 0x2E] + key)
    return await client.ends()
  }

  func query(_ text: String) async throws { try await send(Array(text.utf8) + [0], as: "Q") }

  /// - Parameter letter: nil for the messages that precede a login.
  func send(_ body: [UInt8], as letter: Character? = nil) async throws {
    var message = ByteBuffer()
    if let letter { message.writeString(String(letter)) }
    message.writeInteger(UInt32(body.count + 4))
    message.writeBytes(body)
    try await channel.writeAndFlush(message)
  }

  private mutating func take(_ count: Int) async -> [UInt8] {
    var taken: [UInt8] = []
    while taken.count < count, let byte = await bytes.next() { taken.append(byte) }
    self.taken += taken.count
    return taken
  }

  /// Whether all received bytes have been read.
  var isSilent: Bool { received.value.load(ordering: .relaxed) == taken }

  /// The next message: its letter and its body.
  mutating func next() async throws -> (letter: Character, body: [UInt8]) {
    let head = await take(5)
    try #require(head.count == 5, "the connection ended")
    let body = await take(head.dropFirst().reduce(0) { $0 << 8 | Int($1) } - 4)
    return (Character(Unicode.Scalar(head[0])), body)
  }

  /// The body of the next message of that kind.
  mutating func next(_ letter: Character) async throws -> [UInt8] {
    while true {
      let message = try await next()
      if message.letter == letter { return message.body }
    }
  }

  func close() async throws { try await channel.close() }

  /// Whether the server closes the connection without sending anything.
  mutating func ends() async -> Bool { await bytes.next() == nil }
}
