import AionCluster

// The examples of README.md and the articles, word for word. Each file imports one product.

func embed(directory: String) async throws -> ShardPlacement {
  let plane = try await DurableControlPlane.open(at: directory)
  try await plane.bootstrapDefault(owner: "anna")
  for region in ["eu", "us", "ap"] {
    let node = try NodeID("node-\(region)")
    try await plane.upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(region).example.org:7400"))
  }
  let orders = try await plane.createTable("orders", in: .default, shards: 16, ifNotExists: true)
  let leader = try await plane.resolveWriteShard(of: orders, key: "order 4711")
  await plane.close()
  return leader
}

func openForMaintenance(directory: String) async throws -> DurableControlPlane {
  var configuration = DurableConfiguration()
  configuration.sharding.isEnabled = true
  configuration.sharding.spreadAttributes = ["zone"]
  configuration.purgesKeptDrops = true
  let plane = try await DurableControlPlane.open(at: directory, configuration: configuration)
  return plane
}

func undoDrop(on plane: DurableControlPlane) async throws {
  for kept in try await plane.keptDrops() where kept.name == "orders" {
    try await plane.undrop(kept.target)
  }
}

func maintain(_ plane: DurableControlPlane, caughtUp: Set<ReplicaCatchupKey>) async throws {
  try await plane.run(caughtUp: { caughtUp })
}

func follow(
  _ plane: some ChangeSource, orders: TableKey, handle: (Change) -> Void
) async throws {
  let state = try await plane.snapshot()
  let filters: [ChangeFilter] = [.table(orders), .metadata(prefix: Array("schema/".utf8))]
  for try await change in plane.changes(from: state.applied.next, matching: filters) {
    handle(change)
  }
}

func keep(
  _ copy: inout [[UInt8]: [UInt8]], of prefix: [UInt8], after listed: MetadataPage,
  by plane: some ChangeSource
) async throws {
  for try await change in plane.metadataChanges(prefix: prefix, from: listed.index.next) {
    for edit in change.edits { copy[edit.key] = edit.value }  // nil: deleted
  }
}

func testInMemory() async throws -> [DatabaseDescriptor] {
  let plane = InMemoryControlPlane()
  let shop = try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
  return [shop]
}
