import AionServer
import Synchronization
import Testing

@Suite("A control plane that wraps another", .serialized, .timeLimit(.minutes(5)))
struct WrapperTests {
  @Test(
    "A transaction reads as on the wrapped client, and writes through the wrapper",
    arguments: [PlaneKind.remote, .cache, .session])
  func transaction(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let wrapper = RecordingPlane(tested.plane)
      try await tested.fill(["a": 1])
      try await wrapper.atomically { try await $0.add(1, to: "a") }
      #expect(try await tested.stored == "a=2")
      #expect(wrapper.calls.withLock { $0 } == ["propose"])
    }
  }

  @Test(
    "Tables and policies go by the configured zones and replication factor, however it is wrapped",
    arguments: PlaneKind.allCases.filter { $0 != .memory })
  func settings(on kind: PlaneKind) async throws {
    var sharding = ShardingConfiguration()
    sharding.replicationFactor = 2
    sharding.spreadAttributes = ["zone"]
    let zones: [NodeID: String] = ["a": "x", "b": "x", "c": "x", "d": "y"]
    sharding.nodeAttributes = zones.mapValues { [NodeAttributeConstraint(key: "zone", value: $0)] }
    try await kind.run(sharding: sharding) { tested in
      let nodes = zones.keys.map { Command.upsertNode(NodeDescriptor(id: $0, rpcEndpoint: "h:1")) }
      _ = try await tested.other.propose(CommandBatch(nodes + [.bootstrapDefault(owner: "anna")]))
      let inner = RecordingPlane(tested.plane)
      let planes: [any CommandProposer] = [
        tested.plane, RecordingPlane(inner), SessionProposer(inner) { _ in false },
      ]
      for (number, plane) in planes.enumerated() {
        try await plane.createTable("plain\(number)", in: .default, shards: 4)
        try await plane.atomically {
          try await $0.createTable(.init(name: "edit\(number)", database: .default, shardCount: 4))
        }
        let zone = NodeAttributeConstraint(key: "zone", value: "x")
        try await plane.setPolicy(PlacementPolicy(name: "p", voters: 3, requiredAttributes: [zone]))
      }
      let spreads = try await tested.state.shards().map { $0.voters.map { zones[$0.node] ?? "" } }
      #expect(spreads.map { $0.sorted() } == Array(repeating: ["x", "y"], count: 24))
      // Three writes through each wrapper, and the opening of a session.
      #expect(inner.calls.withLock { $0.count { $0 == "propose" } } == 7)
    }
  }

  @Test("Any plane in one property reads, writes and observes", arguments: PlaneKind.allCases)
  func anyPlane(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane: any CommandProposer = RecordingPlane(tested.plane)
      try await plane.put(1, at: "a", in: numbers)
      var seen: [String] = []
      for try await all in plane.observe(numbers) {
        seen.append(words(all))
        guard seen.count < 2 else { break }
        try await plane.atomically { try await $0.add(1, to: "a") }
      }
      #expect(seen == ["a=1", "a=2"])
      for try await (key, value) in plane.list(numbers) {
        #expect(try await plane.get(key, from: numbers) == value)
      }
    }
  }

  @Test("A plane without changes says what it lacks to be observed")
  func unobservable() async {
    let error = await #expect(throws: ClusterError.self) {
      for try await _ in InMemoryLog().observe(numbers) {}
    }
    #expect(error?.message.contains("wrappedPlane") == true)
  }

  @Test("Transactions that wait for one that meets an outage do not wait for each other")
  func outage() async throws {
    let (proposals, sink) = AsyncStream<CheckedContinuation<Void, Never>>.makeStream()
    let plane = RecordingPlane(InMemoryControlPlane()) { () throws(ClusterError) in
      await withCheckedContinuation { sink.yield($0) }
      throw .outcomeUnknown
    }
    _ = try await plane.base.propose(.raiseFeatureLevel(to: .newest))
    let (drafts, drafted) = AsyncStream<Void>.makeStream()
    // On one actor, a transaction has taken its turn before the next job runs.
    let tasks = (0..<3).map { _ in
      Task { @MainActor in
        try? await plane.atomically { edit in
          try await edit.add(1, to: "a")
          drafted.yield()
        }
      }
    }
    for await _ in drafts.prefix(3) { await MainActor.run {} }
    var waiting = proposals.makeAsyncIterator()
    await waiting.next()?.resume()
    let others = [await waiting.next(), await waiting.next()]
    #expect(plane.calls.withLock { $0.count { $0 == "propose" } } == 3)
    for other in others { other?.resume() }
    for task in tasks { await task.value }
  }
}

final class RecordingPlane: CommandProposer {
  let base: any CommandProposer
  let calls = Mutex<[String]>([])
  private let hurdle: @Sendable () async throws(ClusterError) -> Void

  init(
    _ base: any CommandProposer,
    hurdle: @escaping @Sendable () async throws(ClusterError) -> Void = {}
  ) {
    self.base = base
    self.hurdle = hurdle
  }

  var wrappedPlane: (any CommandProposer)? { base }
  var now: WallTime { base.now }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    calls.withLock { $0.append("propose") }
    try await hurdle()
    return try await base.propose(batch)
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    calls.withLock { $0.append("read") }
    return try await base.read(body)
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await base.snapshot() }
}
