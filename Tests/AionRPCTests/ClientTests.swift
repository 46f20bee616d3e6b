import AionModel
import AionRPC
import Synchronization
import Testing

@Suite("Clients over loopback", .timeLimit(.minutes(5)))
struct ClientTests {
  private static let timeout = Duration.seconds(60)

  private func connect(
    to endpoint: Endpoint, token: String? = nil
  ) async throws -> ClientConnection {
    try await .open(to: endpoint.address, as: "test", token: token)
  }

  @Test("Many tasks ask at a time, and each gets its own answer")
  func answers() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1))
    let client = try await connect(to: endpoint)
    #expect(client.welcome.role == .admin)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for number in UInt8(0)..<200 {
        group.addTask {
          let answer = try await client.call(Request([number], timeout: Self.timeout))
          #expect(answer == [number])
        }
      }
      try await group.waitForAll()
    }
    #expect(endpoint.meters.requests.value == 200)
    client.close()
    await endpoint.close()
  }

  @Test("Items come in order before the answer, as far as there is credit")
  func items() async throws {
    let host = TestHost(1) { _, _, items in
      for item in UInt8(0)..<100 where await !items.send([item]) { return .answer([0]) }
      return .answer([1])
    }
    let endpoint = try await Endpoint.start(for: host)
    let client = try await connect(to: endpoint)
    let seen = Mutex<[UInt8]>([])
    let answer = try await client.call(Request([], timeout: Self.timeout, credit: 4)) { item in
      seen.withLock { $0 += item }
      return true
    }
    #expect(answer == [1])
    #expect(seen.withLock { $0 } == Array(0..<100))
    await endpoint.close()
  }

  @Test("Items wait for room if their requests have more credit than the outbox holds")
  func itemsBeyondOutbox() async throws {
    let host = TestHost(1) { _, _, items in
      let item = [UInt8](repeating: 1, count: 300_000)
      for _ in 0..<32 where await !items.send(item) { return .answer([0]) }
      return .answer([1])
    }
    let endpoint = try await Endpoint.start(for: host) { $0.limits.clientOutbox = 500_000 }
    let client = try await connect(to: endpoint)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<8 {
        group.addTask {
          var count = 0
          let answer = try await client.call(Request([], timeout: Self.timeout, credit: 64)) { _ in
            count += 1
            return true
          }
          #expect(answer == [1] && count == 32)
        }
      }
      try await group.waitForAll()
    }
    await endpoint.close()
  }

  @Test("A sender that waits for credit stops waiting when its task is cancelled")
  func cancelledSender() async throws {
    let host = TestHost(1) { _, _, items in
      let sender = Task { await items.send([1]) }
      await Task.yield()
      sender.cancel()
      return .answer([await sender.value ? 1 : 0])
    }
    let endpoint = try await Endpoint.start(for: host)
    let client = try await connect(to: endpoint)
    #expect(try await client.call(Request([], timeout: Self.timeout, credit: 0)) == [0])
    await endpoint.close()
  }

  @Test("An item that is not sent uses no credit")
  func refusedItem() async throws {
    let host = TestHost(1) { _, _, items in
      let isSent = await items.send([UInt8](repeating: 1, count: 600_000))
      // A cancelled task sends only if it need not wait for credit.
      let next = Task {
        withUnsafeCurrentTask { $0?.cancel() }
        return await items.send([2])
      }
      return .answer([isSent ? 1 : 0, await next.value ? 1 : 0])
    }
    let endpoint = try await Endpoint.start(for: host) { $0.limits.clientOutbox = 500_000 }
    let client = try await connect(to: endpoint)
    #expect(try await client.call(Request([], timeout: Self.timeout, credit: 1)) == [0, 1])
    await endpoint.close()
  }

  @Test("When a client takes no more items, the service is notified and its task cancelled")
  func leaving() async throws {
    let (told, tell) = AsyncStream<Bool>.makeStream()
    let host = TestHost(1) { _, _, items in
      while await items.send([1]) {}
      tell.yield(Task.isCancelled)
      return .answer([])
    }
    let endpoint = try await Endpoint.start(for: host)
    let client = try await connect(to: endpoint)
    await #expect(throws: RequestFailure.cancelled) {
      try await client.call(Request([], timeout: Self.timeout, credit: 2)) { _ in false }
    }
    var outcomes = told.makeAsyncIterator()
    #expect(await outcomes.next() != nil)
    await endpoint.close()
  }

  @Test("A request that the outbox has no room for fails; such an answer ends the connection")
  func fullOutbox() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1)) { $0.limits.clientOutbox = 10_000 }
    var limits = ConnectionLimits()
    limits.clientOutbox = 1_000
    let small = try await ClientConnection.open(to: endpoint.address, as: "test", limits: limits)
    await #expect(throws: RequestFailure.disconnected(.network("too much waits to be sent"))) {
      try await small.call(Request(Array(repeating: 0, count: 2_000), timeout: Self.timeout))
    }
    #expect(try await small.call(Request([1], timeout: Self.timeout)) == [1])
    let client = try await connect(to: endpoint)
    await #expect(throws: RequestFailure.self) {
      try await client.call(Request(Array(repeating: 0, count: 20_000), timeout: Self.timeout))
    }
    #expect(!client.isOpen && small.isOpen)
    small.close()
    await endpoint.close()
  }

  @Test("Frames stay whole and in order when the kernel takes only a part of them")
  func partialWrites() async throws {
    let host = TestHost(1)
    host.begins = { request, _, answer in
      answer { .answer(request.payload) }
      return true
    }
    let endpoint = try await Endpoint.start(for: host)
    let client = try await connect(to: endpoint)
    try await withThrowingTaskGroup { group in
      // Long frames fill the socket, and short ones follow while the rest waits in the channel.
      for length in [8 << 20, 1, 1, 1, 50_000] {
        group.addTask {
          for round in 0..<(length > 1 << 20 ? 4 : 2_000) {
            let payload = [UInt8](repeating: UInt8(round % 256), count: length)
            let isSame = try await client.call(Request(payload, timeout: Self.timeout)) == payload
            try #require(isSame)
          }
        }
      }
      try await group.waitForAll()
    }
    await endpoint.close()
  }

  @Test("A client without references closes its connection, also with a deadline still to come")
  func released() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(1))
    _ = try await connect(to: endpoint).call(Request([1], timeout: .seconds(3_600)))
    try await until { endpoint.meters.openConnections == 0 }
    await endpoint.close()
  }

  @Test("A server keeps nothing of a connection that has ended")
  func serverReleases() async throws {
    try await untilReleased { host in
      let endpoint = try await Endpoint.start(for: host)
      _ = try await connect(to: endpoint).call(Request([1], timeout: Self.timeout))
      await endpoint.close()
    }
  }

  @Test("A cancelled caller stops waiting at once")
  func cancelled() async throws {
    let (endpoint, _, call) = try await unansweredCall()
    call.cancel()
    await #expect(throws: RequestFailure.cancelled) { try await call.value }
    await endpoint.close()
  }

  @Test("A request that takes longer than its client waits is ended")
  func timedOut() async throws {
    let host = TestHost(1) { _, _, items in
      _ = await items.send([])
      return .answer([])
    }
    let endpoint = try await Endpoint.start(for: host)
    let client = try await connect(to: endpoint)
    await #expect(throws: RequestFailure.timedOut) {
      try await client.call(Request([], timeout: .milliseconds(1)))
    }
    await endpoint.close()
  }

  @Test("A request above the limit is refused, and the others continue")
  func tooMany() async throws {
    let (endpoint, client, call) = try await unansweredCall { $0.limits.requestsInFlight = 1 }
    await #expect(throws: RequestFailure.tooManyRequests(limit: 1)) {
      try await client.call(Request([], timeout: Self.timeout))
    }
    call.cancel()
    await #expect(throws: RequestFailure.cancelled) { try await call.value }
    await endpoint.close()
  }

  @Test("Requests in flight fail when the connection ends, and later ones too")
  func disconnected() async throws {
    let (endpoint, client, call) = try await unansweredCall()
    await endpoint.close()
    await #expect(throws: RequestFailure.disconnected(.closed)) { try await call.value }
    #expect(!client.isOpen)
    await #expect(throws: RequestFailure.disconnected(.closed)) {
      try await client.call(Request([], timeout: Self.timeout))
    }
  }

  /// Makes a call that the service does not answer, and returns once the service has received it.
  private func unansweredCall(
    _ change: (inout Endpoint.Setup) -> Void = { _ in }
  ) async throws -> (Endpoint, ClientConnection, Task<[UInt8], any Error>) {
    let (begun, begin) = AsyncStream<Void>.makeStream()
    let host = TestHost(1) { _, _, items in
      begin.yield()
      // The client has given no credit, so this waits until the client has left.
      _ = await items.send([])
      return .answer([])
    }
    let endpoint = try await Endpoint.start(for: host, change)
    let client = try await connect(to: endpoint)
    let call = Task { try await client.call(Request([], timeout: Self.timeout)) }
    var iterator = begun.makeAsyncIterator()
    await iterator.next()
    return (endpoint, client, call)
  }

  @Test("A token decides the role; an unknown one is refused")
  func tokens() async throws {
    let host = TestHost(1) { _, client, _ in .answer([client.role.rawValue]) }
    let endpoint = try await Endpoint.start(for: host) {
      $0.policy = AccessPolicy(
        tokens: [AccessToken("r", role: .reader), AccessToken("secret", role: .writer)],
        anonymousRole: nil, requiresReplicaCertificate: false)
    }
    let writer = try await connect(to: endpoint, token: "secret")
    #expect(writer.welcome.role == .writer)
    #expect(try await writer.call(Request([], timeout: Self.timeout)) == [2])
    for token in ["", "secre", "secret!", "S"] as [String] {
      await #expect(throws: ConnectionEnd.refused(.unauthenticated("unknown token"))) {
        _ = try await connect(to: endpoint, token: token)
      }
    }
    await #expect(throws: ConnectionEnd.self) { _ = try await connect(to: endpoint) }
    #expect(endpoint.meters.refusedHellos.value == 5)
    await endpoint.close()
  }
}
