import AionCatalog
import AionModel
import AionRPC
import Testing

@Suite("The cache of a client that knows no tables", .timeLimit(.minutes(5)))
struct EarlierClientTests {
  @Test("It sees no shard of a range, and fetches the state only when it must", arguments: [0, 1])
  func following(level: UInt32) async throws {
    let shared = SharedPlane()
    func apply(_ commands: Command...) { shared.apply(CommandBatch(commands)) }
    func shard(_ relation: RelationID, _ number: ShardID, on node: NodeID = "a") -> ShardDescriptor
    {
      ShardDescriptor(
        key: ShardKey(database: 1, relation: relation, shard: number),
        placements: [ShardPlacement(shard: number, node: node, role: .leader)])
    }
    apply(.raiseFeatureLevel(to: 2))
    apply(.bootstrapDefault(owner: "o"), .upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "a:1")))
    apply(
      .upsertShard(shard(7, 0)),
      .createTable(CreateTableRequest(name: "old", database: 1, id: 7, routing: .modulo)),
      .createTable(
        CreateTableRequest(name: "new", database: 1, id: 8), placements: [shard(8, 0).placements]))
    let endpoint = try await shared.serve(1, clientLevel: FeatureLevel(level))
    let writer = RemoteControlPlane(to: endpoint)
    let cache = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    func expect(fetches: Int) async throws {
      try await cache.waitFor(shared.snapshot.applied)
      #expect(cache.snapshot().shards().map(\.key) == [shard(7, 0).key])
      #expect(cache.snapshot().catalogVersion == shared.snapshot.catalogVersion)
      #expect(cache.snapshot().placementEpoch == shared.snapshot.placementEpoch)
      #expect(cache.activity.snapshots == fetches && cache.activity.divergences == 0)
    }

    try await writer.putMetadata([1], value: [2])
    apply(
      .setPolicy(PlacementPolicy(name: "p")), .attachPolicy("p", to: .table(shard(8, 0).key.table)))
    // The session stores these refusals. The cache would carry out the commands.
    for refused in [shard(7, 1), shard(8, 0)] {
      await #expect(throws: ClusterError.self) { try await writer.upsertShard(refused) }
    }
    try await writer.upsertShard(shard(7, 0, on: "b"))
    try await expect(fetches: 1)

    try await writer.splitShard(shard(8, 0).key)
    try await expect(fetches: 2)
    apply(.updatePlacement(shard(8, 1).key, to: shard(8, 1, on: "b").placements))
    try await expect(fetches: 3)
    let ranged = shard(8, 0).key.table
    await #expect(throws: ClusterError.tableWithoutShards(ranged)) {
      try await cache.resolveWriteShard(of: ranged, key: [1])
    }
    cache.close()
    await writer.close()
    await endpoint.close()
  }
}
