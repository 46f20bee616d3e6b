import AionCluster
import Testing

private func clearPlans(on plane: some CommandProposer) async throws {
  try await plane.deleteAll(from: plans)
}

private func announce(
  on plane: some CommandProposer, show: @escaping @Sendable (String?) -> Void
) async throws {
  try await plane.whileHolding("scheduler", in: holds, as: "10.0.0.7:8080") { _ in
    let owner = try await plane.get("scheduler", from: holds)
    show(owner?.name)  // "10.0.0.7:8080"
  }
}

private func saveProgress(on store: some CommandProposer, claimed: LogIndex) async throws {
  let owner = StateCondition.metadata(Array("owner/backfill".utf8), hasIndex: claimed)
  let save = Command.putMetadata(Array("progress/backfill".utf8), value: Array("900".utf8))
  _ = try await store.propose(CommandBatch([.check(owner), save]))
}

private func reportStatus(of store: DurableControlPlane, gauge: (String, Int) -> Void) {
  let status = store.status()
  gauge("store_writable", status.health == .writable ? 1 : 0)
  gauge("store_queued_writes", status.queuedWrites)
  gauge("store_fsyncs", status.syncedBatches)
  gauge("store_backup_fails", status.backupFailure == nil ? 0 : 1)
}

struct SystemTables: DatabaseCatalog { let databaseID: DatabaseID }

struct Rows: DatabaseStorage {
  let databaseID: DatabaseID
  var shards: [ShardKey: [String: String]]
}

struct LocalLookup: DataPlaneLocalExecutor {
  let database: DatabaseHandle

  func execute(
    on shard: ShardKey, _ key: String, scope: TxnScope
  ) async throws(ClusterError) -> String? {
    try scope.validateFragment(label: "lookup", shard: shard, snapshot: nil)
    guard let rows = (database.storage as? Rows)?.shards[shard] else {
      throw .unknownShard(.key(shard))
    }
    return rows[key]
  }
}

private func lookUpOrder(in shop: DatabaseDescriptor, on shard: ShardKey) async throws -> String? {
  let rows = Rows(databaseID: shop.id, shards: [shard: ["4711": "paid"]])
  let handle = DatabaseHandle(
    descriptor: shop, catalog: SystemTables(databaseID: shop.id), storage: rows)
  let lookup = LocalLookup(database: handle)
  let order = try await lookup.execute(on: shard, "4711", scope: .singleShard(shard))
  return order
}

@Suite("The examples of single calls do what their pages say", .timeLimit(.minutes(5)))
struct SmallExampleTests {
  private let plane = InMemoryControlPlane()

  @Test("deleteAll empties its keyspace")
  func deletion() async throws {
    try await plane.put(Plan(seats: 1), at: "free", in: plans)
    try await clearPlans(on: plane)
    #expect(try await plane.count(plans) == 0)
  }

  @Test("The key of a hold has the name of its holder")
  func holder() async throws {
    let (names, shown) = AsyncStream<String?>.makeStream(bufferingPolicy: .bufferingNewest(1))
    try await repeatingAfterLostHolds { try await announce(on: plane) { shown.yield($0) } }
    shown.finish()
    #expect(await names.contains("10.0.0.7:8080"))
  }

  @Test("A batch applies until the key of its condition is written again")
  func condition() async throws {
    let owners = Keyspace<String>("owner/")
    let claimed = try await plane.put("a", at: "backfill", in: owners)
    try await saveProgress(on: plane, claimed: claimed)
    #expect(try await plane.get("backfill", from: Keyspace<Int>("progress/")) == 900)
    try await plane.put("b", at: "backfill", in: owners)
    let refusal = try await #require(throws: ClusterError.self) {
      try await saveProgress(on: plane, claimed: claimed)
    }
    #expect(refusal.sqlState == "ZA026")
  }

  @Test("A local executor finds a row through its database's handle")
  func localExecutor() async throws {
    let shop = try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
    let shard = ShardKey(database: shop.id, relation: 1, shard: 1)
    #expect(try await lookUpOrder(in: shop, on: shard) == "paid")
  }
}
