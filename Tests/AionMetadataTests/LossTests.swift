import AionServer
import ServerSupport
import Testing

@Suite("Rows are not destroyed as a side effect", .serialized, .timeLimit(.minutes(10)))
struct LossTests {
  private static let table = TableKey(database: 2, relation: 500)
  private static let shard = ShardKey(table: table, shard: 0)
  private static let nodes: [NodeID] = ["a", "b", "c"]
  private static let request = CreateTableRequest(
    name: "orders", database: 2, id: 500, shardCount: 1, leadership: .reported, ifNotExists: true)
  private static let creation = Command.createTable(request, placements: [placements])
  private static let placements = nodes.map {
    ShardPlacement(shard: 0, node: $0, role: $0 == "a" ? .leader : .follower)
  }
  private static let drop = Command.dropKeeping(.table(table), until: WallTime.now.later(by: .hour))
  private static let strayShard = Command.upsertShard(
    ShardDescriptor(key: shard, placements: placements))

  /// The table shop.orders with three voters. The role anna owns the database.
  private func fill(_ plane: some CommandProposer) async throws {
    let shop = CreateDatabaseRequest(name: "shop", owner: "anna")
    _ = try await plane.propose(
      CommandBatch(
        Self.nodes.map { .upsertNode(NodeDescriptor(id: $0, rpcEndpoint: "\($0):1")) } + [
          .upsertRole(ClusterRoleDescriptor(name: "anna")),
          .createDatabase(shop, createdAt: .epoch), Self.creation,
        ]))
  }

  /// Each command is harmless, but for those before it.
  private static let losses: [(before: [Command], command: Command, words: String)] = [
    ([drop], creation, "purges the rows"),
    ([drop, strayShard], .dropKeeping(.database(2), until: .now), "purges the rows"),
    (
      [.dropKeeping(.database(2), until: .now.later(by: .hour)), strayShard], .undrop(.database(2)),
      "mix"
    ),
    ([drop], .removeNode("a"), "quorum of the dropped"),
    ([drop], .barNode("a"), "quorum of the dropped"),
    (
      [.setPolicy(PlacementPolicy(name: "p", voters: 1))], .attachPolicy("p", to: .cluster),
      "one copy"
    ),
    (
      [.setPolicy(PlacementPolicy(name: "p", voters: 3)), .attachPolicy("p", to: .cluster)],
      .setPolicy(PlacementPolicy(name: "p", voters: 1)), "one copy"
    ),
  ]

  @Test(
    "A loss is refused before the log, until the caller accepts it",
    arguments: PlaneKind.allCases, losses.indices)
  func refused(on kind: PlaneKind, loss place: Int) async throws {
    let loss = Self.losses[place]
    try await kind.run { tested in
      let plane = tested.plane
      try await fill(plane)
      let inOneBatch = await #expect(throws: ClusterError.self) {
        try await plane.propose(CommandBatch(loss.before + [loss.command]))
      }
      #expect(inOneBatch?.sqlState == Refusals.unacceptedLoss.sqlState)
      _ = try await plane.propose(CommandBatch(loss.before))
      let before = try await tested.state.applied
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.propose(loss.command)
      }
      #expect(refusal?.sqlState == Refusals.unacceptedLoss.sqlState)
      #expect(refusal?.message.contains(loss.words) == true)
      #expect(try await tested.state.applied == before)
      try await plane.propose(loss.command, acceptingLoss: true)
    }
  }

  @Test("What destroys nothing, or names what it destroys, passes", arguments: PlaneKind.allCases)
  func harmless(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await fill(plane)
      _ = try await plane.propose(Self.drop)
      let other = try await plane.createTable("orders", in: 2)
      #expect(try await plane.propose(Self.creation).outcomes == [.createdTable(other)])
      #expect(try await tested.state.kept(.table(Self.table)) != nil)
      _ = try await plane.propose(
        CommandBatch([.dropTable(other), .purge(.table(Self.table)), Self.creation]))
    }
  }

  @Test(
    "A drop that is still on its way to the disk counts", arguments: [PlaneKind.embedded, .member])
  func underWay(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await fill(plane)
      for _ in 1...50 {
        async let dropped = plane.propose(Self.drop)
        async let ensured = try? plane.propose(Self.creation)
        _ = try await (dropped, ensured)
        try await plane.undrop(.table(Self.table))
      }
    }
  }

  @Test("A write that blocks its thread is refused, too")
  func blocking() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    try await withDurableControlPlane(at: members.folder + "/a") { plane in
      try await fill(plane)
      func write(_ command: Command) throws { try plane.proposeAndWait(CommandBatch(command)) }
      try write(Self.drop)
      let refusal = #expect(throws: ClusterError.self) { try write(Self.creation) }
      #expect(refusal?.sqlState == Refusals.unacceptedLoss.sqlState)
    }
  }

  @Test(
    "The oldest commands, too, check what refers to their object", arguments: PlaneKind.allCases)
  func references(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let plane = tested.plane
      try await fill(plane)
      let loose = ShardKey(database: 2, relation: 7, shard: 0)
      let scope = TxnScope.multiShardWrite(coordinator: "a", shards: [loose])
      _ = try await plane.propose(
        CommandBatch([
          .upsertShard(ShardDescriptor(key: loose, placements: Self.placements)), .beginTxn(scope),
        ]))
      for command in [.dropDatabase(2), .removeShards(of: loose.table), .removeShard(loose)]
        as [Command]
      {
        let refusal = await #expect(throws: ClusterError.self) { try await plane.propose(command) }
        #expect(refusal?.sqlState == Refusals.undecidedTransaction.sqlState, "\(command)")
      }
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.propose(.dropRole(name: "anna"))
      }
      #expect(refusal?.sqlState == Refusals.roleOwnsDatabase.sqlState)
      _ = try await plane.propose(
        CommandBatch([.decideTxn(1, .abort), .dropDatabase(2), .dropRole(name: "anna")]))
    }
  }
}
