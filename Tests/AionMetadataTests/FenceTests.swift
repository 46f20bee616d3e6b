import AionServer
import Testing

@Suite("Writes through the control plane in a hold", .serialized, .timeLimit(.minutes(5)))
struct FenceTests {
  private let owners = Keyspace<HoldOwner>("owner/")
  /// No term ends during a test, and nothing is renewed.
  private let long = Duration.seconds(3_600)

  private func takeOver(_ key: String, in tested: TestedPlane) async throws {
    let stranger = HoldOwner(name: "stranger", token: "0", ttlMillis: 100)
    try await tested.other.outsideHold { try await tested.other.put(stranger, at: key, in: owners) }
  }

  /// Runs a body that loses its hold, and ignores its cancellation, as if it were frozen.
  private func losing(
    _ key: String = "job", on plane: some CommandProposer,
    _ body: @escaping @Sendable () async throws -> Void
  ) async throws {
    do {
      try await plane.whileHolding(key, in: owners, ttl: long) { _ in
        await Task { await #expect(throws: Never.self) { try await body() } }.value
      }
    } catch let error as ClusterError where Refusals.holdLost ~= error {}
  }

  private func expectLoss(
    sourceLocation place: SourceLocation = #_sourceLocation, _ write: () async throws -> Void
  ) async {
    let error = await #expect(throws: ClusterError.self, sourceLocation: place) {
      try await write()
    }
    #expect(error?.sqlState == Refusals.holdLost.sqlState, sourceLocation: place)
  }

  @Test("A wrapper that names no wrapped plane escapes neither a hold nor a transaction")
  func hidden() async throws {
    struct Wrapper: CommandProposer {
      let base: any CommandProposer
      var now: WallTime { base.now }

      func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
        try await base.propose(batch)
      }
      func read<Answer: Sendable>(
        _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
      ) async throws(ClusterError) -> Answer { try await base.read(body) }
      func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await base.snapshot() }
    }
    try await PlaneKind.embedded.run { tested in
      let plane = Wrapper(base: tested.plane)
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.atomically { _ in try await plane.put(1, at: "a", in: numbers) }
      }
      #expect(refusal?.sqlState == Refusals.writeInTransaction.sqlState)
      try await losing(on: plane) {
        await #expect(throws: Refusals.nestedHold(#"metadata "owner/job""#)) {
          try await plane.whileHolding("job", in: owners, ttl: long) { _ in }
        }
        try await takeOver("job", in: tested)
        await expectLoss { try await plane.put(1, at: "a", in: numbers) }
      }
      #expect(try await plane.get("a", from: numbers) == nil)
    }
  }

  @Test("No write of a former holder applies, but one outside", arguments: PlaneKind.allCases)
  func lost(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await losing(on: plane) {
        try await plane.put(1, at: "a", in: numbers)
        try await takeOver("job", in: tested)
        await expectLoss { try await plane.put(2, at: "a", in: numbers) }
        await expectLoss { try await RecordingPlane(plane).delete("a", from: numbers) }
        await expectLoss { try await plane.atomically { try await $0.add(1, to: "a") } }
        await expectLoss { _ = try await plane.propose(.upsertRole(.init(name: "anna"))) }
        try await plane.outsideHold { try await plane.put(3, at: "b", in: numbers) }
        try await InMemoryControlPlane().put(4, at: "a", in: numbers)
      }
      #expect(try await tested.stored == "a=1 b=3")
    }
  }

  @Test("A holder gets its own outcomes and refusals", arguments: PlaneKind.allCases)
  func outcomes(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await plane.whileHolding("job", in: owners, ttl: long) { _ in
        let catalog = try #require(plane as? any ClusterCatalog)
        #expect(try await catalog.createDatabase(.init("shop")).name == "shop")
        let once = CommandBatch([
          .applyOnce(key: [1], fingerprint: 1), .bootstrapDefault(owner: "a"),
        ])
        let first = try await plane.propose(once)
        #expect(first.outcomes.map { $0 == .done } == [true, false])
        #expect(try await plane.propose(once) == first)
        let error = try await #require(throws: ClusterError.self) {
          try await plane.propose(.check(.metadata([1], hasIndex: 1)))
        }
        #expect(Refusals.conditionFailed ~= error)
      }
    }
  }

  @Test("The fence stays on a task that outlives the body", arguments: PlaneKind.allCases)
  func later(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let (gate, opener) = AsyncStream<Void>.makeStream()
      let task = try await tested.plane.whileHolding("job", in: owners, ttl: long) { _ in
        Task {
          for await _ in gate {}
          try await tested.plane.put(1, at: "a", in: numbers)
        }
      }
      opener.finish()
      await expectLoss { try await task.value }
      #expect(try await tested.stored == "")
    }
  }

  @Test(
    "A write in two holds needs both, and the inner one is handed over all the same",
    arguments: PlaneKind.allCases, ["outer", "inner"])
  func two(on kind: PlaneKind, lost: String) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await losing("outer", on: plane) {
        try await losing("inner", on: plane) {
          try await plane.put(1, at: "a", in: numbers)
          try await takeOver(lost, in: tested)
          await expectLoss { try await plane.put(2, at: "a", in: numbers) }
        }
      }
      #expect(try await tested.state.keys(owners) == [lost])
    }
  }

  @Test("A hold inside the same hold is refused", arguments: PlaneKind.allCases)
  func nested(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let error = try await #require(throws: ClusterError.self) {
        try await tested.plane.whileHolding("job", in: owners, ttl: long) { _ in
          try await tested.plane.whileHolding("job", in: owners, ttl: long) { _ in }
        }
      }
      #expect(Refusals.nestedHold ~= error)
    }
  }

  @Test("A former holder still opens and closes sessions")
  func sessions() async throws {
    try await PlaneKind.memory.run { tested in
      try await losing(on: tested.plane) {
        try await takeOver("job", in: tested)
        let plane = SessionProposer(RecordingPlane(tested.plane)) { _ in false }
        await expectLoss { try await plane.put(1, at: "a", in: numbers) }
        #expect(plane.session != nil)
        try await plane.closeSession()
      }
    }
  }
}
