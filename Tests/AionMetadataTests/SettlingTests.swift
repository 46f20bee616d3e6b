import AionServer
import Testing

@Suite("A read comes after a write that was given up", .serialized, .timeLimit(.minutes(5)))
struct SettlingTests {
  /// The ways to ask whether a batch has applied that stores a key and a role of one name.
  private static let reads: [@Sendable (any CommandProposer, String) async throws -> Bool] = [
    { plane, name in try await plane.get(name, from: numbers) != nil },
    { plane, name in try await plane.list(numbers).contains { $0.key == name } },
    { plane, name in try await plane.metadata(Array("n/\(name)".utf8)) != nil },
    { plane, name in try await plane.atomically { try await $0.number(name) > 0 } },
    { plane, name in
      // The `read` of these is synchronous.
      let local = plane._parts.feed != nil && plane._parts.store?.member == nil
      if local { _ = try await plane.tables(in: .default) }
      return try await plane.read { $0.role(named: name) != nil }
    },
    { plane, name in
      let catalog = try #require((plane.wrappedPlane ?? plane) as? any ClusterCatalog)
      return try await catalog.role(named: name) != nil
    },
  ]

  @Test(
    "What a read says after a cancellation stays true", arguments: PlaneKind.allCases,
    [false, true])
  func cancelled(on kind: PlaneKind, isWrapped: Bool) async throws {
    try await kind.run { tested in
      let plane: any CommandProposer = isWrapped ? RecordingPlane(tested.plane) : tested.plane
      try await plane.put(0, at: "first", in: numbers)
      var said: [String: Bool] = [:]
      // The reads that have not yet followed a cancelled write. In memory no write ever waits.
      var untried = Set(kind == .memory ? 0..<0 : Self.reads.indices)
      for round in 0..<10_000 where round < 120 || !untried.isEmpty {
        let name = "r\(round)"
        let batch = CommandBatch([
          .putMetadata(Array("n/\(name)".utf8), value: Array("1".utf8)),
          .upsertRole(ClusterRoleDescriptor(name: name)),
        ])
        let write = Task { try await plane.propose(batch) }
        // The cancellation comes at another point of the write's way each time.
        for _ in 0..<1 << (round / 6 % 8) { await Task.yield() }
        write.cancel()
        let read = round % Self.reads.count
        if case .failure(let error) = await write.result, error as? ClusterError == .cancelled {
          untried.remove(read)
        }
        said[name] = try await Self.reads[read](plane, name)
      }
      #expect(untried == [])
      try await tested.fill(["last": 0])
      let state = try await tested.state
      #expect(said.filter { $1 != (state.role(named: $0) != nil) } == [:])
    }
  }
}
