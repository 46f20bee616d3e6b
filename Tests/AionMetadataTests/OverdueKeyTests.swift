import AionLog
import AionServer
import ServerSupport
import Synchronization
import Testing

@Suite("No confirmed call sees a key after its deadline", .serialized, .timeLimit(.minutes(5)))
struct OverdueKeyTests {
  private typealias Call = @Sendable (any CommandProposer) async throws -> Bool

  /// Each returns whether it has seen `a`.
  private static let transactions: KeyValuePairs<String, Call> = [
    "a first read": { try await $0.atomically { try await $0.get("a", from: numbers) != nil } },
    "a later read": { plane in
      try await plane.atomically { edit in
        try await [edit.get("b", from: numbers), edit.get("a", from: numbers)][1] != nil
      }
    },
    "a listing in a transaction": { plane in
      try await plane.atomically { try await $0.keys(numbers, limit: 1) == ["a"] }
    },
    "an addition": { try await $0.add(1, to: "a", in: numbers) != 1 },
    "a deletion": { try await $0.delete("a", from: numbers) },
  ]

  private static let reads: KeyValuePairs<String, Call> = [
    "a get": { try await $0.get("a", from: numbers) != nil },
    "a get of many": { try await $0.get(["a", "b"], from: numbers)[0] != nil },
    "a listing": { try await $0.keys(numbers, limit: 1) == ["a"] },
    "a count": { try await $0.count(numbers) == 2 },
    "a page": { try await $0.metadata(prefix: Array("n/".utf8)).entries.count == 2 },
    "a loop": { try await $0.list(numbers).contains { $0.key == "a" } },
  ]

  /// The timer would delete the key within 100 ms, and the call comes sooner.
  private func expectUnseen(
    by calls: KeyValuePairs<String, Call>, on plane: any CommandProposer,
    writer: any CommandProposer
  ) async throws {
    try await writer.put(1, at: "b", in: numbers)
    for (name, call) in calls {
      try await writer.putMetadata(Array("n/a".utf8), value: [0x37], expiry: .at(.epoch))
      #expect(try await !call(plane), "\(name)")
    }
  }

  @Test("on any kind of store", arguments: PlaneKind.allCases)
  func kinds(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      try await expectUnseen(by: Self.transactions, on: tested.plane, writer: tested.plane)
      // The reads of a cache are not confirmed.
      guard kind != .cache else { return }
      try await expectUnseen(by: Self.reads, on: tested.plane, writer: tested.plane)
    }
  }

  @Test("on a follower, which asks the leader; nor does a closure on the whole state")
  func followers() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let servers = try await members.found { $0.tick = .milliseconds(100) }
    let leader = try await servers.leader().member
    try await keepLooking(for: "the level") { leader.snapshot().featureLevel == .newest }
    let client = servers.client
    let closure: KeyValuePairs<String, Call> = [
      "read": { try await $0.read { $0.metadata(Array("n/a".utf8)) != nil } }
    ]
    for server in servers {
      for plane in [server.member, server.client] as [any CommandProposer] {
        try await expectUnseen(by: Self.reads, on: plane, writer: client)
        try await expectUnseen(by: closure, on: plane, writer: client)
      }
    }
    await client.close()
    await members.close(servers)
  }

  @Test("nor does a transaction commit on it")
  func commit() async throws {
    let plane = InMemoryControlPlane()
    try await plane.put(1, at: "a", in: numbers, ttl: .hour)
    let seen = try await plane.atomically { edit in
      let value = try await edit.get("a", from: numbers)
      // The process is frozen: time passes without a sweep.
      plane._parts.store?.startedExpirer?.clock.advance(by: .hour)
      try edit.put(value ?? 0, at: "b", in: numbers)
      return value
    }
    #expect(seen == nil)
  }

  @Test("nor a thread that blocks")
  func blocking() async throws {
    let store = TogetherStore(in: "")
    try await store.open(asMember: false)
    let plane = try #require(store.plane as? DurableControlPlane)
    try await plane.put(7, at: "a", in: numbers, ttl: .hour)
    store.clock.advance(by: .hour)
    func add() throws -> Applied {
      try plane.proposeAndWait(CommandBatch(.addToMetadata(Array("n/a".utf8), amount: 1)))
    }
    #expect(try add().outcomes == [.sum(1)])
    await store.close()
  }

  @Test(
    "A TTL is over on time although the wall clock was set back, and no sooner if it jumps ahead")
  func jumps() async throws {
    let skew = Mutex(Duration.zero)
    let plane = InMemoryControlPlane(
      log: InMemoryLog { WallTime(sinceEpoch: WallTime.now.sinceEpoch + skew.withLock { $0 }) })
    try await plane.put(1, at: "a", in: numbers, ttl: .hour)
    skew.withLock { $0 = .hour * 24 }
    #expect(try await plane.get("a", from: numbers) == 1)
    skew.withLock { $0 = .hour * -24 }
    plane._parts.store?.startedExpirer?.clock.advance(by: .hour)
    #expect(try await plane.get("a", from: numbers) == nil)
  }

  @Test("On a full disk only the calls fail that meet one", arguments: [false, true])
  func fullDisk(asMember: Bool) async throws {
    try await withScratchFolder { folder in
      let store = TogetherStore(in: folder)
      try await store.open(asMember: false)
      try await store.plane.put(1, at: "a", in: numbers, ttl: .hour * 2)
      try await store.plane.put(2, at: "b", in: numbers, ttl: .hour)
      store.disk.faults.capacity = .zero
      while (try? await store.plane.put(0, at: "", in: Keyspace<Int>("x"))) != nil {}
      await store.close()
      store.clock.advance(by: .hour)
      try await store.open(asMember: asMember)
      #expect(try await store.plane.get("a", from: numbers) == 1)
      #expect(try await store.plane.keys(numbers, limit: 1) == ["a"])
      try await store.backup(store.newPath())
      let error = await #expect(throws: ClusterError.self) {
        try await store.plane.get("b", from: numbers)
      }
      #expect(error?.sqlState == "53100")
      store.disk.faults.capacity = nil
      #expect(try await store.plane.get("b", from: numbers) == nil)
      await store.close()
    }
  }

  @Test("Many listings beside thousands of overdue keys do not each delete them all")
  func manyListings() async throws {
    let store = TogetherStore(in: "")
    try await store.open(asMember: false)
    let plane = store.plane
    try await plane.atomically { edit in
      for key in 0..<5_000 { try edit.put(1, at: key, in: numbers, ttl: .hour) }
    }
    let start = store.state.applied
    store.clock.advance(by: .hour)
    try await withThrowingDiscardingTaskGroup { group in
      for _ in 0..<8 {
        group.addTask {
          let count = try await plane.count(numbers)
          #expect(count == 0)
        }
      }
    }
    #expect(store.state.applied.rawValue - start.rawValue < 8)
    await store.close()
  }
}
