import AionServer
import ServerSupport
import Synchronization
import Testing

@Suite("Holds", .serialized, .timeLimit(.minutes(5)))
struct HoldTests {
  private let owners = Keyspace<HoldOwner>("owner/")
  /// No term ends during a test.
  private let long = Duration.seconds(3_600)
  private let stranger = HoldOwner(name: "stranger", token: "0", ttlMillis: 100)

  private func expectLoss(_ work: () async throws -> Void) async {
    let error = await #expect(throws: ClusterError.self) { try await work() }
    #expect(error.map { Refusals.holdLost ~= $0 } == true, "\(String(describing: error))")
  }

  @Test("Tasks take turns, with growing fences, and leave no key", arguments: PlaneKind.allCases)
  func turns(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let inside = Mutex(0)
      let fences = Mutex([LogIndex]())
      let turn: @Sendable (Hold) async throws -> Void = { hold in
        inside.withLock { $0 += 1 }
        fences.withLock { $0.append(hold.index) }
        try await hold.atomically { try await $0.add(1, to: "a") }
        #expect(inside.withLock { exchange(&$0, with: $0 - 1) } == 1)
      }
      try await withThrowingDiscardingTaskGroup { group in
        for plane in [tested.plane, tested.plane, tested.other, tested.other] {
          group.addTask { try await plane.whileHolding("job", in: owners, ttl: long, turn) }
        }
      }
      let seen = fences.withLock { $0 }
      #expect(seen == Set(seen).sorted())
      #expect(try await tested.stored == "a=4")
      #expect(try await tested.state.list(owners).isEmpty)
    }
  }

  @Test("A write is refused if another takes over before its commit", arguments: PlaneKind.allCases)
  func fence(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      await expectLoss {
        try await tested.plane.whileHolding("job", in: owners, as: "me", ttl: long) { hold in
          try await hold.atomically { edit in
            let owner = try await edit.get("job", from: owners)
            #expect(owner?.name == "me")
            _ = try await Task.detached {
              try await tested.other.put(stranger, at: "job", in: owners)
            }
            .value
            try edit.put(1, at: "a", in: numbers)
          }
        }
      }
      let state = try await tested.state
      let (stored, owner) = try (state.list(numbers), state.get("job", from: owners))
      #expect(stored.isEmpty)
      #expect(owner == stranger)
    }
  }

  @Test("It is taken from an owner that does not renew, by that owner's TTL")
  func takeover() async throws {
    let plane = InMemoryControlPlane()
    let earlier = try await plane.put(stranger, at: "job", in: owners)
    #expect(try await plane.whileHolding("job", in: owners, ttl: long) { $0.index } > earlier)
  }

  @Test(
    "The body is cancelled once its key is deleted or replaced, and the call throws",
    arguments: PlaneKind.allCases, ["delete", "take", "garble", "put back"])
  func loss(on kind: PlaneKind, change: String) async throws {
    try await kind.run { tested in
      let (key, other) = (Array("owner/job".utf8), tested.other)
      await expectLoss {
        try await tested.plane.whileHolding("job", in: owners, ttl: long) { _ in
          try await other.outsideHold {
            switch change {
            case "delete": try await other.delete("job", from: owners)
            case "take": try await other.put(stranger, at: "job", in: owners)
            case "garble": try await other.putMetadata(key, value: [0])
            default: try await other.putMetadata(key, value: other.metadata(key)?.value ?? [])
            }
          }
          await untilCancelled()
        }
      }
    }
  }

  @Test("A loss names the refusal of its renewals")
  func refusedRenewals() async throws {
    struct Refusing: CommandProposer {
      let plane = InMemoryControlPlane()
      var now: WallTime { plane.now }
      var wrappedPlane: (any CommandProposer)? { plane }

      func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied {
        guard case .putExpiring? = batch.commands.last else { return try plane.propose(batch) }
        throw Refusals.invalidArgument("the token is withdrawn")
      }
      func snapshot() -> ClusterSnapshot { plane.snapshot() }
      func read<Answer: Sendable>(
        _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
      ) throws(ClusterError) -> Answer { try body(plane.snapshot()) }
    }
    let error = try await #require(throws: ClusterError.self) {
      try await Refusing().whileHolding("job", in: owners, ttl: .seconds(4)) { _ in
        await untilCancelled()
      }
    }
    #expect(Refusals.holdLost ~= error)
    #expect(error.message.contains("the token is withdrawn"))
  }

  @Test("The body is cancelled when no renewal is answered")
  func expiry() async throws {
    struct Deaf: CommandProposer {
      let plane = InMemoryControlPlane()
      let hang: @Sendable () async -> Void
      var now: WallTime { plane.now }
      var wrappedPlane: (any CommandProposer)? { plane }

      func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
        guard case .putExpiring? = batch.commands.last else { return try plane.propose(batch) }
        await hang()
        throw .cancelled
      }
      func snapshot() -> ClusterSnapshot { plane.snapshot() }
      func read<Answer: Sendable>(
        _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
      ) throws(ClusterError) -> Answer { try body(plane.snapshot()) }
    }
    await expectLoss {
      try await Deaf(hang: untilCancelled).whileHolding("job", in: owners, ttl: .seconds(1)) { _ in
        await untilCancelled()
      }
    }
  }

  @Test("A cancelled waiter leaves the hold alone, and a cancelled holder hands over")
  func cancelling() async throws {
    let plane = InMemoryControlPlane()
    func start(_ name: String) -> Task<Void, any Error> {
      Task {
        try await plane.whileHolding("job", in: owners, as: name, ttl: long) { _ in
          await untilCancelled()
        }
      }
    }
    let holder = start("a")
    try await keepLooking(for: "the hold") { try await plane.get("job", from: owners) != nil }
    let waiter = start("b")
    waiter.cancel()
    await #expect(throws: ClusterError.cancelled) { try await waiter.value }
    #expect(try await plane.get("job", from: owners)?.name == "a")
    holder.cancel()
    _ = await holder.result
    #expect(try await plane.get("job", from: owners) == nil)
  }

  @Test("A TTL or a key that cannot work is refused")
  func arguments() async throws {
    for (key, ttl) in [("a", .zero), ("a", .seconds(86_401)), ("a#renewal", long)] {
      let error = await #expect(throws: ClusterError.self) {
        try await InMemoryControlPlane().whileHolding(key, in: owners, ttl: ttl) { _ in }
      }
      #expect(error.map { Refusals.invalidArgument ~= $0 } == true)
    }
  }
}
