import AionRPC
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
    }
    await endpoint.close()
  }

  @Test("It is lost in a restored group, although that has its key")
  func restored() async throws {
    let restored = SharedPlane(cluster: shared.cluster.restored(random: 1))
    let (old, new) = try await (shared.serve(1), restored.serve(1))
    let plane = RemoteControlPlane(to: old, new)
    let error = await #expect(throws: ClusterError.self) {
      try await plane.whileHolding("job", in: owners, ttl: long) { hold in
        let entry = try #require(shared.snapshot.metadata(Array("owner/job".utf8)))
        restored.apply(
          CommandBatch([.raiseFeatureLevel(to: 5), .putMetadata(entry.key, value: entry.value)]))
        await old.close()
        try await hold.atomically { try $0.put(1, at: "a", in: numbers) }
      }
    }
    #expect(error.map { Refusals.holdLost ~= $0 } == true, "\(String(describing: error))")
    #expect(try restored.snapshot.get("a", from: numbers) == nil)
    await new.close()
  }
}
