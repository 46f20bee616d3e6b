import AionRPC
import Testing

@Suite("Transactions of a client that end badly", .timeLimit(.minutes(5)))
struct RemoteTransactionTests {
  private let numbers = Keyspace<Int>("n/")
  private let shared = SharedPlane()

  private func increment(on plane: some CommandProposer) async throws {
    try await plane.atomically { edit in
      try edit.put(await (edit.get("a", from: numbers) ?? 0) + 1, at: "a", in: numbers)
    }
  }

  @Test("A lost answer commits once; an unknown outcome is an error, and no further attempt")
  func unknown() async throws {
    shared.apply(CommandBatch(.raiseFeatureLevel(to: 5)))
    let endpoint = try await shared.serve(1)
    let plane = RemoteControlPlane(to: endpoint)
    try await increment(on: plane)
    shared.next(.loseAnswer {})
    try await increment(on: plane)
    shared.next(.loseAnswer {}, .forgetSession)
    await #expect(throws: ClusterError.outcomeUnknown) { try await increment(on: plane) }
    #expect(try shared.snapshot.get("a", from: numbers) == 3)
    await endpoint.close()
  }

  @Test(
    "It does not follow its client to a restored group", arguments: ["read", "commit", "session"])
  func restored(at step: String) async throws {
    let restored = SharedPlane(cluster: shared.cluster.restored(random: 1))
    for group in [shared, restored] { group.apply(CommandBatch(.raiseFeatureLevel(to: 5))) }
    let (old, new) = try await (shared.serve(1), restored.serve(1))
    let plane = RemoteControlPlane(to: old, new)
    await #expect(throws: ClusterError.leftCluster(shared.cluster)) {
      try await plane.atomically { edit in
        _ = try await edit.get("a", from: numbers)
        await old.close()
        if step == "session" {
          try await plane.outsideTransaction { try await plane.putMetadata([1], value: []) }
        }
        if step == "read" {
          _ = try await edit.get("b", from: numbers)
        } else {
          try edit.put(1, at: "a", in: numbers)
        }
      }
    }
    #expect(try restored.snapshot.list(numbers).isEmpty)
    await new.close()
  }

  @Test("A member that does not know ranges gives its state, and so never other keys")
  func earlierMember() async throws {
    shared.apply(CommandBatch(.raiseFeatureLevel(to: 5)))
    for key in ["n/a", "n/b", "n/c"] {
      shared.apply(CommandBatch(.putMetadata(Array(key.utf8), value: [0x31])))
    }
    let server = OperationServer(SharedReplica(plane: shared, replica: 1))
    let endpoint = try await Endpoint.start(
      for: TestHost(1) { request, client, items in
        let isNew = [RangeQuery.name, CountQuery.name].contains {
          request.payload.contains($0.utf8)
        }
        if isNew { return .failure(.notUnderstood("no such query")) }
        return await server.serve(request, for: client, through: items)
      })
    let plane = RemoteControlPlane(to: endpoint)
    #expect(try await plane.list(numbers, reversed: true, limit: 1).map(\.key) == ["c"])
    #expect(try await plane.keys(numbers, before: "c") == ["a", "b"])
    #expect(try await plane.count(numbers, after: "a") == 2)
    await endpoint.close()
  }

  @Test("The changes that complete a listing are awaited only for as long as a read")
  func listing() async throws {
    let endpoint = try await shared.serve(1)
    let plane = RemoteControlPlane(to: endpoint).within(.milliseconds(1))
    await endpoint.close()
    let error = await #expect(throws: ClusterError.self) {
      try await plane.appliedPage(of: .everything, from: 1)
    }
    #expect(error?.sqlState == ClusterError.unreachable(reason: "").sqlState)
  }
}
