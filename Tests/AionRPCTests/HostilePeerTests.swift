import AionModel
import AionRPC
import ClusterRig
import Foundation
import NIOCore
import NIOPosix
import Testing

@Suite("A caller that sends invalid data is disconnected, and no other is", .timeLimit(.minutes(5)))
struct HostilePeerTests {
  /// Connects, sends the bytes, and waits for the other side to end the connection.
  private func send(_ bytes: [UInt8], to endpoint: Endpoint) async throws {
    let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .connect(host: endpoint.address.host, port: endpoint.address.port).get()
    if !bytes.isEmpty { try? await channel.writeAndFlush(ByteBuffer(bytes: bytes)).get() }
    try await channel.closeFuture.get()
  }

  /// An endpoint counts a fault only after it has closed the connection.
  private func faults(of endpoint: Endpoint, atLeast count: Int) async throws -> Int {
    try await until { endpoint.meters.faults.value >= count }
    return Int(endpoint.meters.faults.value)
  }

  private func bytes(_ frames: Frame...) -> [UInt8] {
    var buffer = ByteBuffer()
    for frame in frames { buffer.writeFrame(frame) }
    return Array(buffer.readableBytesView)
  }

  /// Connects a client, again if its hello came too late on a busy machine, or if that connection
  /// still counts. An endpoint that accepts no client at all fails the test by its time limit.
  private func open(to endpoint: Endpoint) async throws -> ClientConnection {
    while true {
      do { return try await .open(to: endpoint.address, as: "test") } catch {
        switch error {
        case .closed, .unanswered, .network, .refused(.tooManyConnections):
          try Task.checkCancellation()
        case .fault, .refused, .tls: throw error
        }
      }
    }
  }

  private func checkAlive(_ endpoint: Endpoint) async throws {
    let client = try await open(to: endpoint)
    #expect(try await client.call(Request([5], timeout: .seconds(60))) == [5])
  }

  @Test("Noise, half a frame, a TLS greeting, a request before the hello, a hello too long")
  func nonsense() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1)) {
      $0.limits.helloTime = .milliseconds(200)
    }
    var generator = SplitMix64(seed: 5)
    let noise = (0..<4_096).map { _ in UInt8(truncatingIfNeeded: generator.next()) }
    let hello = Hello(
      cluster: nil, caller: .client(name: "x", token: nil), frameLimit: ByteCount(1 << 20))
    let whole = bytes(Frame(.hello, payload: hello.encoded()))
    let cases: [[UInt8]] = [
      noise, Array(whole.prefix(10)), Array(whole.prefix(30)),
      [0x16, 3, 1, 2, 0, 1, 0, 1, 0xFC, 3, 3] + noise.prefix(300),
      bytes(Frame(.request, exchange: 1)), bytes(Frame(.hello, payload: [0xFF, 0xFF])),
      bytes(Frame(.hello, payload: Array(repeating: 0, count: 5_000))),
      whole + bytes(Frame(.envelope)), whole + bytes(Frame(.hello, payload: hello.encoded())),
      whole + bytes(Frame(.request, exchange: 1, payload: [0xFF])),
    ]
    for bytes in cases { try await send(bytes, to: endpoint) }
    // Each was counted as a fault.
    #expect(try await faults(of: endpoint, atLeast: cases.count) == cases.count)
    try await checkAlive(endpoint)
    await endpoint.close()
  }

  @Test("Nothing is kept of callers that reset their connections right after the hello")
  func resets() async throws {
    try await untilReleased { host in
      let endpoint = try await Endpoint.start(for: host)
      for _ in 0..<200 { try await sendHelloAndReset(to: endpoint) }
      try await checkAlive(endpoint)
      await endpoint.close()
    }
  }

  @Test("Nothing is kept of a caller that resets its connection before an immediate answer")
  func resetBeforeAnswer() async throws {
    let socket = try #require(LoopbackSocket.open())
    let (answers, answered) = AsyncStream<PendingAnswer>.makeStream()
    let host = TestHost(1)
    host.begins = { _, _, answer in
      // The welcome is unread, so this resets the connection.
      LoopbackSocket.close(socket)
      answer { .answer([]) }
      answered.yield(answer)
      answered.finish()
      return true
    }
    let endpoint = try await Endpoint.start(for: host)
    let hello = Hello(
      cluster: nil, caller: .client(name: "x", token: nil), frameLimit: ByteCount(1 << 20))
    let request = Request([], timeout: .seconds(3_600))
    let frames = bytes(
      Frame(.hello, payload: hello.encoded()),
      Frame(.request, exchange: 1, payload: request.encoded()))
    try #require(LoopbackSocket.connect(socket, to: endpoint.address.port))
    try #require(write(socket, frames, frames.count) == frames.count)
    // The host cannot show it: closing the endpoint ends the timers, which releases the host.
    weak var conversation: AnyObject?
    for await answer in answers {
      conversation =
        try #require(Mirror(reflecting: answer).descendant("conversation")) as AnyObject
    }
    try await until { conversation == nil }
    await endpoint.close()
  }

  private func sendHelloAndReset(to endpoint: Endpoint) async throws {
    let hello = Hello(
      cluster: nil, caller: .client(name: "x", token: nil), frameLimit: ByteCount(1 << 20))
    let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .connect(host: endpoint.address.host, port: endpoint.address.port).get()
    let socket = try #require(channel as? any SocketOptionProvider)
    let linger: (isOn: CInt, seconds: CInt) = (1, 0)
    try await socket.unsafeSetSocketOption(level: .socket, name: .so_linger, value: linger).get()
    let frame = ByteBuffer(bytes: bytes(Frame(.hello, payload: hello.encoded())))
    try await channel.writeAndFlush(frame).flatMap { channel.close() }.get()
  }

  @Test("A silent caller is disconnected")
  func silent() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1)) {
      $0.limits.helloTime = .milliseconds(50)
    }
    try await send([], to: endpoint)
    #expect(try await faults(of: endpoint, atLeast: 1) == 1)
    try await checkAlive(endpoint)
    await endpoint.close()
  }

  @Test("A frame that is too long is refused by its header")
  func endless() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1))
    let long = bytes(Frame(.hello, payload: Array(repeating: 0, count: 8_192)))
    try await send(Array(long.prefix(100)), to: endpoint)
    try await checkAlive(endpoint)
    await endpoint.close()
  }

  @Test("A connection above the limit is refused with the reason, and accepted once there is room")
  func tooMany() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1)) { $0.limits.connections = 2 }
    let first = try await ClientConnection.open(to: endpoint.address, as: "one")
    let second = try await ClientConnection.open(to: endpoint.address, as: "two")
    await #expect(throws: ConnectionEnd.refused(.tooManyConnections(limit: 2))) {
      _ = try await ClientConnection.open(to: endpoint.address, as: "three")
    }
    #expect(endpoint.meters.excessConnections.value == 1)
    #expect(try await first.call(Request([1], timeout: .seconds(60))) == [1])
    second.close()
    while (try? await ClientConnection.open(to: endpoint.address, as: "four")) == nil {}
    await endpoint.close()
  }

  @Test("Callers beyond those that are refused wait in the backlog, and all are handled")
  func backlog() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1)) {
      $0.limits.connections = 1
      $0.limits.helloTime = .milliseconds(50)
    }
    let client = try await open(to: endpoint)
    let before = endpoint.meters.excessConnections.value
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<100 { group.addTask { try await self.send([], to: endpoint) } }
      try await group.waitForAll()
    }
    #expect(endpoint.meters.excessConnections.value == before + 100)
    #expect(try await client.call(Request([1], timeout: .seconds(60))) == [1])
    await endpoint.close()
  }
}
