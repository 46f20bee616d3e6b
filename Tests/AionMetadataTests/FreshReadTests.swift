import AionServer
import Testing

@Suite("Only snapshot() may be behind", .timeLimit(.minutes(5)))
struct FreshReadTests {
  /// As a member of a group that has applied nothing yet, until a read is confirmed.
  private struct LaggingPlane: CommandProposer {
    let group = InMemoryControlPlane()

    var now: WallTime { group.now }

    func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied { try group.propose(batch) }

    func read<Answer: Sendable>(
      _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
    ) throws(ClusterError) -> Answer {
      try body(group.snapshot())
    }

    func snapshot() -> ClusterSnapshot { ClusterSnapshot() }
  }

  @Test("Keys, tables and policies are read and checked with every acknowledged write")
  func reads() async throws {
    let plane = LaggingPlane()
    _ = try await plane.propose(.raiseFeatureLevel(to: .newest))
    try await plane.putMetadata([1], value: [2])
    #expect(try await plane.metadata([1])?.value == [2])
    #expect(try await plane.metadata(prefix: []).entries.count == 1)
    try await plane.group.upsertNode(NodeDescriptor(id: "n1", rpcEndpoint: "n1:1"))
    try await plane.setPolicy(PlacementPolicy(name: "one", voters: 1))
    #expect(try await plane.policies().count == 1)
    let shop = try await plane.group.createDatabase(CreateDatabaseRequest("shop"))
    let orders = try await plane.createTable("orders", in: shop.id, shards: 1)
    #expect(try await plane.table(orders)?.name == "orders")
  }

  @Test("A member that can confirm no read answers none")
  func unconfirmed() async throws {
    try await PlaneKind.member.run { tested in
      await tested.close()
      await #expect(throws: ClusterError.closed) { try await tested.plane.metadata([1]) }
      await #expect(throws: ClusterError.closed) { try await tested.plane.tables() }
    }
  }
}
