import AionModel
import AionPlane
import Testing

@Suite("Tables, policies and metadata in backups")
struct TableBackupTests {
  private static let now = WallTime(nanosecondsSince1970: 1_800_000_000_000_000_000)
  /// Tables of every routing, and shards without a record.
  var machine: Machine

  init() throws {
    machine = try .shop(
      with: .setPolicy(PlacementPolicy(name: "Near")), .setPolicy(PlacementPolicy(name: "far")),
      .setPolicy(PlacementPolicy(name: "unused")), .attachPolicy("far", to: .database(2)),
      .createTable("orders", shards: 3) { ($0.policy, $0.definition) = ("near", [1, 2]) },
      .createTable("sorted", shards: 1) { ($0.routing, $0.schema, $0.id) = (.key, "s", 7) },
      .createTable("single", shards: 1),
      .upsertShard(ShardKey(database: 2, relation: 8, shard: 4), .leader("b", of: 4)),
      .upsertShard(ShardKey(database: 2, relation: 9, shard: 0), .leader("c")),
      .adoptTable("old", id: 8), .putMetadata([1], value: [2], in: 2),
      .putMetadata([1], value: [3]),
      .setNodeAttributes("a", to: [NodeAttributeConstraint(key: "zone", value: "z")]))
    let sorted = ShardKey(database: 2, relation: 7, shard: 0)
    try machine.apply(
      .splitShard(.orders(0)), .splitShard(.orders(3)), .splitShard(sorted, at: [9]),
      .splitShard(sorted, at: [3, 0]), .transferLeadership(.orders(3), to: "b"))
  }

  private func backup() throws -> CatalogBackup {
    let saved = CatalogBackup(machine.snapshot, savedAt: Self.now, cluster: 7)
    return try CatalogBackup(decoding: saved.encoded())
  }

  @Test("A dropped database comes back in one entry, with its policies that were dropped since")
  mutating func dropped() throws {
    let backup = try backup()
    let changed = PlacementPolicy(name: "FAR", voters: 5)
    try machine.apply(
      .dropDatabase(2), .dropPolicy(name: "near"), .dropPolicy(name: "far"),
      .dropPolicy(name: "unused"), .setPolicy(changed))
    let plan = try DatabaseRestoration(
      of: "shop", from: backup, into: machine.snapshot, .init(cluster: 7))
    try #require(plan.batches.count == 1)
    try machine.apply(plan.batches[0])
    #expect(Contents(2, of: machine.snapshot) == Contents(2, of: backup.snapshot))
    #expect(machine.snapshot.policies() == [changed, PlacementPolicy(name: "Near")])
  }

  @Test("In another cluster it gets another id, and replicas on the nodes that exist")
  func otherCluster() async throws {
    let log = InMemoryLog()
    _ = try log.propose(
      CommandBatch([.upsertNode("b"), .upsertNode("c"), .createDatabase("blog")]))
    let plan = try await log.restoreDatabase("shop", from: try backup())
    let state = log.snapshot()
    #expect(plan.database.id == 3 && state.metadata([1]) == nil)
    var expected = Contents(2, of: machine.snapshot)
    expected.replicas = expected.replicas.filter { !$0.contains(" a ") }
      .map { $0.replacing("follower", with: "leader") }
    #expect(Contents(3, of: state) == expected)
  }

  @Test("Over several entries no shard of a range is ever without its table")
  mutating func severalBatches() throws {
    let definition = [UInt8](repeating: 1, count: 1 << 18)
    for number in 0..<17 as Range<UInt8> {
      try machine.apply(
        .createTable("t\(number)") { $0.definition = definition },
        .putMetadata([2, number], value: definition, in: 2))
    }
    let backup = CatalogBackup(machine.snapshot, savedAt: nil, cluster: 7)
    let plan = try DatabaseRestoration(
      of: "shop", from: backup, into: machine.snapshot, .init(name: "copy"))
    #expect(plan.batches.count == 3)
    for (place, batch) in plan.batches.enumerated() {
      #expect(batch.encoded().count <= Limits.commandBatchLength.bytes)
      try machine.apply(batch)
      #expect(machine.snapshot.database(3)?.allowsConnections == (place == 2))
      let state = machine.snapshot
      let withoutRanges = state.shards(in: 3).map(\.key.table).filter { !state.hasRanges($0) }
      #expect(withoutRanges.map(\.relation) == [8, 9])
    }
    let isSame = Contents(3, of: machine.snapshot) == Contents(2, of: backup.snapshot)
    #expect(isSame)
  }

  @Test("Every database of a random state can be copied", arguments: 0..<4 as Range<UInt64>)
  func random(seed: UInt64) async throws {
    let state = CommandGenerator.fullState(seed: seed)
    let nodes = Set(state.shards().flatMap(\.placements).map(\.node)).sorted()
    for database in state.databases() {
      // The clock decides how far a sequence may be raised.
      let log = InMemoryLog.byWallClock()
      let hosts = [.raiseFeatureLevel(to: 2)] + Command.host("h")
      _ = try log.propose(CommandBatch(nodes.map { .upsertNode($0) } + hosts))
      let plan = try await log.restoreDatabase(
        database.name, from: CatalogBackup(state, savedAt: nil, cluster: 7))
      #expect(Contents(plan.database.id, of: log.snapshot()) == Contents(database.id, of: state))
    }
  }

  @Test("A new group keeps all records, and gives no table an id that the old group may have given")
  func refounding() throws {
    let founded = try backup().snapshot.refounded(at: Self.now, savedAt: Self.now)
    #expect(Contents(2, of: founded) == Contents(2, of: machine.snapshot))
    #expect(ReferenceExtras(founded) == ReferenceExtras(machine.snapshot))
    var first = Machine(state: ClusterState(founded))
    try first.apply(.createTable("next"))
    let id = try #require(first.snapshot.table(named: "next", in: 2)).key.relation
    #expect(id.rawValue > founded.applied.rawValue)
    let later = try backup().snapshot.refounded(at: founded.endOfFirstSecond, savedAt: Self.now)
    #expect(later.cluster.lastTableID > id)
  }

  @Test("So does a group from a backup of level 1, after which the old group may have been raised")
  func refoundingBelowLevel() throws {
    var old = Machine()
    try old.apply(CommandBatch([.raiseFeatureLevel(to: 1)] + Machine.shop.dropFirst()))
    let founded = try old.snapshot.refounded(at: Self.now, savedAt: Self.now)
    #expect(founded.clusterRecords.count == 0)
    var new = Machine(state: ClusterState(founded))
    try new.apply(.raiseFeatureLevel(to: 2), .createTable("orders"))
    #expect(
      try #require(new.snapshot.tables().first).key.relation.rawValue > founded.applied.rawValue)
  }
}

/// The records of a database, without its id and without log indexes.
private struct Contents: Equatable {
  var tables: [ReferenceTable]
  var policies: [String?]
  var replicas: [String]
  var metadata: [[UInt8]]

  init(_ database: DatabaseID, of state: ClusterSnapshot) {
    tables = state.tables(in: database).map {
      var table = ReferenceTable($0)
      (table.key.database, table.version) = (0, 0)
      return table
    }
    let names =
      state.tables(in: database).map(\.policy) + [state.attachedPolicy(of: .database(database))]
    policies = names.map { $0?.lowercased() }
    replicas = state.shards(in: database).flatMap { shard in
      shard.placements.map { "\(shard.key.table.relation) \($0.shard) \($0.node) \($0.role)" }
    }
    metadata = state.metadataRecords.elements.map(\.value.record.entry)
      .filter { $0.database == database }.flatMap { [$0.key, $0.value] }
  }
}
