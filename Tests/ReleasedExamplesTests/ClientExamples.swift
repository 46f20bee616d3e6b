import AionRPC

func connect(to addresses: [Address]) async throws -> TableKey? {
  let configuration = RemoteConfiguration(addresses: addresses, name: "shop-api")
  let orders = try await withRemoteControlPlane(configuration) { plane in
    try await withCachedControlPlane(plane) { cache in
      try await cache.table(named: "orders", in: .default)?.key
    }
  }
  return orders
}

func bill(addresses: [Address], authority: String, token: String) async throws -> Int? {
  var configuration = RemoteConfiguration(addresses: addresses, name: "billing")
  configuration.security = .tls(TLSFiles(identity: nil, authority: authority))  // "certs/ca.pem"
  configuration.token = token

  let invoices = Keyspace<Int>("billing/")
  let amount = try await withRemoteControlPlane(configuration) { store in
    try await store.put(120, at: "acme", in: invoices)
    return try await store.get("acme", from: invoices)
  }
  return amount
}

func createTable(at addresses: [Address]) async throws -> TableKey {
  try await withRemoteControlPlane(RemoteConfiguration(addresses: addresses, name: "test")) {
    try await $0.createTable("items", in: .default, shards: 2)
  }
}

/// Leads shards whose rows are stored elsewhere, so that every replica has all of them.
actor OwnerEngine: ShardEngine {
  private var assignments: [ShardKey: ShardAssignment] = [:]

  func replicas() -> [StoredReplica] {
    assignments.values.map {
      StoredReplica(shard: $0.shard, position: status(of: $0.shard).position, start: $0.range.start)
    }
  }

  func assign(_ assignment: ShardAssignment) -> ShardStatus {
    assignments[assignment.shard] = assignment
    return status(of: assignment.shard)
  }

  func status(of shard: ShardKey) -> ShardStatus {
    let position = ReplicaPosition(epoch: assignments[shard]?.epoch ?? .zero, offset: 0)
    return ShardStatus(position: position, acknowledged: position)
  }

  func drop(_ shard: ShardKey) { assignments[shard] = nil }

  /// The epoch in which this node may serve the row; nil if it may not.
  func epoch(serving key: [UInt8], in shard: ShardKey, under host: ShardHost) -> PlacementEpoch? {
    guard let own = assignments[shard], own.duty == .lead, own.range.contains(key, by: own.routing),
      host.holdsLease(of: shard, epoch: own.epoch)
    else { return nil }
    return own.epoch
  }
}

func route(
  _ key: [UInt8], of orders: TableKey, by router: ShardRouter,
  send: (_ address: String, ShardKey) async throws -> String?
) async throws -> String {
  let answer = try await router.withLeader(of: orders, key: key) { route in
    guard let answer = try await send(route.address, route.shard) else {
      throw ShardRouter.NotDone()  // The node has refused: the router tries again.
    }
    return answer
  }
  return answer
}
