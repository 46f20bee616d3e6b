import AionRPC

// The examples of tables and policies in Docs/Shards, word for word.

func createOrders(
  on plane: RemoteControlPlane, in shop: DatabaseDescriptor
) async throws -> (ShardPlacement, TableDescriptor?) {
  let orders = try await plane.createTable("orders", in: shop.id, shards: 16)
  let leader = try await plane.resolveWriteShard(of: orders, key: "order-1")
  let table = try await plane.table(named: "orders", in: shop.id)
  return (leader, table)
}

func createUsers(
  on plane: RemoteControlPlane, in shop: DatabaseDescriptor
) async throws -> TableKey {
  let request = CreateTableRequest(
    name: "users", database: shop.id, routing: .key,
    splitPoints: [Array("h".utf8), Array("p".utf8)], leadership: .granted)
  let users = try await plane.createTable(request)
  return users
}

func splitGranted(
  _ ordersShard: ShardKey, _ usersShard: ShardKey, on plane: RemoteControlPlane
) async throws {
  try await plane.complete(.split(at: nil), of: ordersShard)  // in the middle of its hashes
  try await plane.complete(.split(at: Array("m".utf8)), of: usersShard)  // at a key
}

func splitInCatalog(
  _ ordersShard: ShardKey, _ usersShard: ShardKey, on plane: RemoteControlPlane
) async throws -> ShardKey {
  let sibling = try await plane.splitShard(ordersShard)
  try await plane.splitShard(usersShard, at: Array("m".utf8))
  return sibling
}

func useMetadata(
  on plane: RemoteControlPlane, in shop: DatabaseDescriptor, first: [UInt8], second: [UInt8]
) async throws -> (MetadataEntry?, MetadataPage) {
  let key = Array("views/daily".utf8)
  // Succeeds only if the key does not exist yet.
  let index = try await plane.putMetadata(key, value: first, in: shop.id, expecting: .zero)
  // Succeeds only if nobody has written the key since.
  try await plane.putMetadata(key, value: second, in: shop.id, expecting: index)

  let entry = try await plane.metadata(key, in: shop.id)
  let page = try await plane.metadata(prefix: Array("views/".utf8), in: shop.id)
  try await plane.deleteMetadata(key, in: shop.id)
  return (entry, page)
}

func createWithGrants(
  _ request: CreateTableRequest, key: [UInt8], grants: [UInt8], on plane: RemoteControlPlane,
  in shop: DatabaseDescriptor
) async throws {
  let batch = CommandBatch([.createTable(request), .putMetadata(key, value: grants, in: shop.id)])
  _ = try await plane.propose(plane.placingNewTables(of: batch))
}

func spreadOverZones(_ orders: TableKey, on plane: RemoteControlPlane) async throws {
  try await plane.setPolicy(PlacementPolicy(name: "wide", voters: 3, spreadAttributes: ["zone"]))
  try await plane.attachPolicy("wide", to: .table(orders))
}
