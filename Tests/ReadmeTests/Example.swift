import AionCluster

// The example of README.md, word for word: a test holds them together, and runs it.
func example(directory: String) async throws -> ShardPlacement {
  let plane = try await DurableControlPlane.open(at: directory)
  try await plane.bootstrapDefault(owner: "anna")
  for region in ["eu", "us", "ap"] {
    let node = try NodeID("node-\(region)")
    try await plane.upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(region).example.org:7400"))
  }
  let orders = try await plane.createTable("orders", in: .default, shards: 16, ifNotExists: true)
  let leader = try await plane.resolveWriteShard(of: orders, key: Array("order 4711".utf8))
  await plane.close()
  return leader
}
