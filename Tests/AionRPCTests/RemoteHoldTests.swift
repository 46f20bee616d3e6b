import AionRPC
import Synchronization
import Testing

@Suite("Holds of a client", .timeLimit(.minutes(5)))
struct RemoteHoldTests {
  private let owners = Keyspace<HoldOwner>("owner/")
  private let numbers = Keyspace<Int>("n/")
  private let shared = SharedPlane()
  private let long = Duration.seconds(3_600)

  init() { shared.apply(CommandBatch(.raiseFeatureLevel(to: 5))) }

  @Test("After an unknown outcome of taking, it does not wait for itself")
  func unknown() async throws {
    let endpoint = try await shared.serve(1)
    let plane = RemoteControlPlane(to: endpoint)
    try await plane.put(0, at: "a", in: numbers)
    shared.next(.loseAnswer {}, .forgetSession)
    try await plane.whileHolding("job", in: owners, ttl: long) { hold in
      #expect(hold.index == shared.snapshot.metadata(Array("owner/job".utf8))?.index)
      // A rival may compare values.
      let owner = try shared.snapshot.get("job", from: owners)
      #expect(owner?.renewal == 2)
    }
    await endpoint.close()
  }

  @Test("It is lost in a restored group, although that has its key", arguments: [false, true])
  func restored(isPlainWrite: Bool) async throws {
    let restored = SharedPlane(cluster: shared.cluster.restored(random: 1))
    let (old, new) = try await (shared.serve(1), restored.serve(1))
    let plane = RemoteControlPlane(to: old, new)
    let error = await #expect(throws: ClusterError.self) {
      try await plane.whileHolding("job", in: owners, ttl: long) { hold in
        let entry = try #require(shared.snapshot.metadata(Array("owner/job".utf8)))
        while restored.snapshot.applied.next < entry.index {
          restored.apply(CommandBatch(.raiseFeatureLevel(to: 5)))
        }
        restored.apply(
          CommandBatch(.putExpiring(entry.key, value: entry.value, expiry: entry.expiry)))
        try #require(restored.snapshot.metadata(entry.key) == entry)
        await old.close()
        guard !isPlainWrite else {
          // The read moves the client to the restored group.
          _ = try await plane.get("a", from: numbers)
          try await plane.put(1, at: "a", in: numbers)
          return
        }
        try await hold.atomically { try $0.put(1, at: "a", in: numbers) }
      }
    }
    #expect(error.map { Refusals.holdLost ~= $0 } == true, "\(String(describing: error))")
    #expect(try restored.snapshot.get("a", from: numbers) == nil)
    await new.close()
  }

  @Test("It is lost when its cluster is bootstrapped again, although the key is there")
  func bootstrapped() async throws {
    let again = SharedPlane()
    let old = try await shared.serve(1, founding: FoundingMarks([1], isFormed: true))
    let plane = RemoteControlPlane(to: old)
    let new = Mutex<Endpoint?>(nil)
    let error = await #expect(throws: ClusterError.self) {
      try await plane.whileHolding("job", in: owners, ttl: long) { hold in
        let entry = try #require(shared.snapshot.metadata(Array("owner/job".utf8)))
        again.apply(
          CommandBatch([.raiseFeatureLevel(to: 5), .putMetadata(entry.key, value: entry.value)]))
        await old.close()
        let endpoint = try await until(found: {
          try? await again.serve(1, founding: FoundingMarks([7], isFormed: true)) {
            $0.address = old.address
          }
        })
        new.withLock { $0 = endpoint }
        try await hold.atomically { try $0.put(1, at: "a", in: numbers) }
      }
    }
    #expect(error.map { Refusals.holdLost ~= $0 } == true, "\(String(describing: error))")
    #expect(try again.snapshot.list(owners).count == 1)
    #expect(try again.snapshot.get("a", from: numbers) == nil)
    await new.withLock { $0 }?.close()
  }
}
