import AionCluster

/// Eight shards a table, three voters each, on a hundred nodes.
enum RecoverWorkload {
  static let nodes: [NodeID] = (0..<100).compactMap { try? NodeID("node-\($0)") }
  /// No snapshot may shorten the replay that is measured.
  static let configuration = DurableConfiguration(snapshotAfter: .gibibytes(64))

  static func shard(_ number: Int, leader: Int) -> ShardDescriptor {
    let key = ShardKey(
      database: .default, relation: RelationID(UInt64(16_384 + number / 8)),
      shard: ShardID(UInt32(number % 8)))
    return ShardDescriptor(
      key: key,
      placements: (0..<3).map { replica in
        ShardPlacement(
          shard: key.shard, node: nodes[(number + replica * 7) % nodes.count],
          role: replica == leader % 3 ? .leader : .follower)
      })
  }

  /// Adds the nodes, and a number of shards.
  static func add(_ shards: Int, to plane: some CommandProposer) async throws {
    let descriptors = nodes.map { NodeDescriptor(id: $0, rpcEndpoint: "\($0):7000") }
    _ = try await plane.propose(CommandBatch(descriptors.map(Command.upsertNode)))
    for start in stride(from: 0, to: shards, by: 1_000) {
      let batch = (start..<min(start + 1_000, shards)).map { number in
        Command.upsertShard(shard(number, leader: number))
      }
      _ = try await plane.propose(CommandBatch(batch))
    }
  }

  /// Makes a data directory with a number of shards in a snapshot, and a number of log entries
  /// after it.
  static func fill(
    _ path: String, shards: Int, entries: Int, note: (String) -> Void = { _ in }
  ) async throws {
    note("writing \(shards) shards")
    var configuration = configuration
    // Without a spare snapshot, `close` leaves the entries to be replayed, as a crash does.
    configuration.spareLimit = .zero
    let plane = try await DurableControlPlane.open(at: path, configuration: configuration)
    try await add(shards, to: plane)
    note("writing the snapshot")
    try await plane.compact()
    note("writing \(entries) entries")
    try await withThrowingTaskGroup(of: Void.self) { group in
      for task in 0..<256 {
        // On the log's thread, the tasks form the same batches in every run.
        group.addTask(executorPreference: plane.executor) {
          for entry in stride(from: task, to: entries, by: 256) {
            let shard = shard(entry % max(1, shards), leader: entry + 1)
            try await plane.updatePlacement(of: shard.key, to: shard.placements)
          }
        }
      }
      try await group.waitForAll()
    }
    await plane.close()
  }
}
