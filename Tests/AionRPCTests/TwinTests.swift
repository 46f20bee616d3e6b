import AionModel
import AionRPC
import NIOCore
import NIOPosix
import Testing

@Suite("Two processes that claim to be the same member", .timeLimit(.minutes(5)))
struct TwinTests {
  private static let hour = Duration.seconds(3_600)

  @Test("The second one is refused while the first one is alive, and both are named")
  func refused() async throws {
    let host = TestHost(2)
    // The first process has enough time to answer, even on a slow machine.
    let to = try await Endpoint.start(for: host) { $0.limits.helloTime = Self.hour }
    let first = try await Endpoint.start(for: TestHost(1, address: "ha:1"))
    first.connect(to: 2, at: to.address)
    try await first.untilConnected(to: 2)
    let second = try await Endpoint.start(for: TestHost(1, address: "hb:1")) {
      ($0.limits.helloTime, $0.limits.redialPauses) = (Self.hour, Self.hour...Self.hour)
    }
    second.connect(to: 2, at: to.address)
    #expect(try await second.untilRefused(by: 2) == .refused(.sameReplica(1)))
    let twins = ReplicaTwins(replica: 1, address: "ha:1", refused: "hb:1")
    #expect(!host.twins.isEmpty && host.twins.allSatisfy { $0 == twins }, "\(host.twins)")
    first.send([7], to: 2)
    #expect(await host.next(1).map(\.envelope) == [[7]])
    #expect(host.peers.map(\.address) == ["ha:1"], "nobody looks for it at the other address")

    // After the first process has ended, the second one may be the member.
    await first.close()
    try await until { !host.losses.isEmpty }
    second.connectNow(to: 2)
    try await second.untilConnected(to: 2)
    await second.close()
    await to.close()
  }

  @Test("Of two that call at the same time one is accepted")
  func together() async throws {
    let host = TestHost(2)
    let to = try await Endpoint.start(for: host) { $0.limits.helloTime = Self.hour }
    let both = [
      try await Endpoint.start(for: TestHost(1, address: "ha:1")),
      try await Endpoint.start(for: TestHost(1, address: "hb:1")),
    ]
    for endpoint in both { endpoint.connect(to: 2, at: to.address) }
    try await until { !host.twins.isEmpty }
    #expect(host.twins.first.map { [$0.address, $0.refused].sorted() } == ["ha:1", "hb:1"])
    for endpoint in both { await endpoint.close() }
    await to.close()
  }

  @Test("A member can connect again after its machine has lost power")
  func dead() async throws {
    let host = TestHost(2)
    let to = try await Endpoint.start(for: host) { $0.limits.helloTime = .milliseconds(500) }
    // A connection on which nothing arrives any more.
    var hello = Hello(
      cluster: 7, addressee: .replica(2),
      caller: .replica(PeerIdentity(replica: 1, name: "node-1", address: "ha:1"), .messages),
      frameLimit: .mebibytes(1))
    hello.process = 1
    var buffer = ByteBuffer()
    buffer.writeFrame(Frame(.hello, payload: hello.encoded()))
    let greeting = buffer
    func call() async throws -> any Channel {
      let channel = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .connect(host: to.address.host, port: to.address.port).get()
      try? await channel.writeAndFlush(greeting).get()
      return channel
    }
    var dead = try await call()
    try await until {
      // The hello came too late on a busy machine.
      if host.peers.isEmpty, !dead.isActive { dead = try await call() }
      return !host.peers.isEmpty
    }
    let again = try await Endpoint.start(for: TestHost(1, address: "ha:1"))
    again.connect(to: 2, at: to.address)
    try await again.untilConnected(to: 2)
    #expect(host.twins.isEmpty)
    await again.close()
    // The host has given up the connection.
    try? await dead.close()
    await to.close()
  }
}
