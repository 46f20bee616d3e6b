import AionServer
import ServerSupport
import Testing

@Suite("Keys with a deadline", .serialized, .timeLimit(.minutes(5)))
struct ExpiryTests {
  private let minute = Duration.seconds(60)

  private func stored(in plane: some CommandProposer) async throws -> String {
    try await words(plane.list(numbers, limit: .max))
  }

  @Test("It goes by itself, and its watchers see that", arguments: PlaneKind.allCases)
  func watchers(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await tested.plane.put(2, at: "b", in: numbers, ttl: .hour)
      let index = try await tested.plane.put(1, at: "a", in: numbers, ttl: .milliseconds(1))
      var changes = tested.plane.metadataChanges(prefix: Array("n/".utf8), from: index.next)
        .makeAsyncIterator()
      let edits = try #require(try await changes.next()?.edits)
      #expect(edits.map(\.key) == [Array("n/a".utf8)])
      #expect(edits.map(\.value) == [nil])
      let expiry = try await tested.plane.expiry(of: "b", in: numbers)
      #expect(expiry?.ttl == .hour)
      #expect(expiry?.deadline != nil)
    }
  }

  @Test("A plain put ends an expiry; an addition and a transaction that has read the key keep it")
  func keeping() async throws {
    // The real time counts, too, so each margin is longer than the test may take.
    let plane = InMemoryControlPlane()
    for key in ["added", "blind", "listed", "plain", "read", "renewed", "told"] {
      try await plane.put(1, at: key, in: numbers, ttl: .hour)
    }
    await plane.advanceTime(by: minute * 30)
    try await plane.put(2, at: "plain", in: numbers)
    try await plane.put(2, at: "renewed", in: numbers, ttl: .hour)
    try await plane.add(1, to: "added", in: numbers, ttl: .hour * 24)
    try await plane.add(1, to: "new", in: numbers, ttl: minute * 10)
    try await plane.atomically { edit in
      try edit.put(2, at: "blind", in: numbers)
      try await edit.add(1, to: "read")
      try edit.put(await edit.number("told") + 1, at: "told", in: numbers, ttl: nil)
      for (key, value) in try await edit.list(numbers, after: "l", limit: 1) {
        try edit.put(value + 1, at: key, in: numbers)
      }
    }
    await plane.advanceTime(by: minute * 31)
    #expect(try await stored(in: plane) == "blind=2 plain=2 renewed=2 told=2")
    await plane.advanceTime(by: .hour)
    #expect(try await stored(in: plane) == "blind=2 plain=2 told=2")
  }

  @Test("The keys of a dropped database expire at its undrop")
  func undrop() async throws {
    let plane = InMemoryControlPlane()
    let shop = try await plane.createDatabase(CreateDatabaseRequest("shop")).id
    let own = Keyspace<Int>("n/", in: shop)
    try await plane.put(1, at: "a", in: own, ttl: minute)
    try await plane.put(2, at: "b", in: own, ttl: .hour)
    _ = try await plane.propose(.dropKeeping(.database(shop)))
    await plane.advanceTime(by: minute * 2)
    _ = try await plane.propose(.undrop(.database(shop)))
    await plane.advanceTime(by: .zero)
    #expect(try await plane.keys(own) == ["b"])
  }

  @Test("A crash neither prolongs nor shortens a TTL", arguments: [(59, "a=1"), (60, "")])
  func crash(downtime: Int, left: String) async throws {
    var test = CrashTest()
    test.downtime = .seconds(downtime - 20)
    try await test.run { plane in
      try await plane.put(1, at: "a", in: numbers, ttl: minute)
      try await plane.advanceTime(by: .seconds(20))
    } _: { plane in
      try await plane.put(1, at: "b", in: Keyspace<Int>("other/"))
    } check: { plane, _ in
      try #require(await stored(in: plane) == left)
    }
  }

  @Test("An opening deletes the overdue keys, and says how many")
  func opening() async throws {
    var test = CrashTest()
    test.downtime = minute
    try await test.run { plane in
      try await plane.atomically { edit in
        for key in 0..<3 { try edit.put(1, at: key, in: numbers, ttl: minute) }
      }
    } _: { _ in
    } check: { plane, _ in
      let events = plane.events()
      try #require(plane.snapshot().count(numbers) == 0)
      await plane.close()
      try #require(await events.contains { $0.fields["keys"] == "3" })
    }
  }

  @Test("The time of a real directory cannot be skipped")
  func realTime() async throws {
    try await withScratchFolder { folder in
      _ = try await withDurableControlPlane(at: folder + "/a") { plane in
        await expectRefusal(Refusals.invalidArgument) { try await plane.advanceTime(by: minute) }
      }
    }
  }

  @Test(
    "A TTL of nothing is refused", arguments: [Duration.zero, .seconds(-1), .seconds(Int64.max)])
  func wrongTTL(ttl: Duration) async throws {
    let plane = InMemoryControlPlane()
    await expectRefusal(Refusals.invalidArgument) {
      try await plane.put(1, at: "a", in: numbers, ttl: ttl)
    }
  }

  @Test("After the start of a group, no member's confirmed read shows an overdue key")
  func group() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    var servers = try await members.found()
    let leader = try await servers.leader().member
    try await keepLooking(for: "the level") { leader.snapshot().featureLevel == .newest }
    // A busy machine may change the leader, and a client follows that.
    let client = servers.client
    try await client.put(1, at: "stays", in: numbers, ttl: .hour)
    try await client.put(1, at: "goes", in: numbers, ttl: .seconds(2))
    let deadline = try await client.metadata(Array("n/goes".utf8))?.expiry?.deadline
    await client.close()
    let addresses = servers.map(\.address)
    await members.close(servers)
    try await keepLooking(for: "the deadline") { leader.now > deadline ?? .epoch }
    servers = []
    for (name, address) in zip(members.names, addresses) {
      servers.append(try await members.start(name, at: address))
    }
    try await withThrowingDiscardingTaskGroup { group in
      for server in servers {
        group.addTask {
          let keys = try await keepLooking(for: "a read") { try? await server.member.keys(numbers) }
          #expect(keys == ["stays"])
        }
      }
    }
    await members.close(servers)
  }
}
