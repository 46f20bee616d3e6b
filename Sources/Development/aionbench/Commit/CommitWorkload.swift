import AionCluster

/// Each writer has its own shard, and moves the shard's leadership to and fro.
enum CommitWorkload {
  private static let nodes: [NodeID] = ["node-a", "node-b", "node-c"]

  static func prepare(
    _ plane: DurableControlPlane, writers: Int
  ) async throws -> [ShardKey] {
    let shards = (0..<writers).map(shard)
    for command in preparation(of: shards) { try await plane.propose(CommandBatch(command)) }
    return shards
  }

  /// The commands that make the nodes and the shards.
  static func preparation(of shards: [ShardKey]) -> [Command] {
    nodes.map { .upsertNode(NodeDescriptor(id: $0, rpcEndpoint: "\($0):7000")) }
      + shards.map {
        .upsertShard(ShardDescriptor(key: $0, placements: placements(of: $0, leader: 0)))
      }
  }

  /// The shard of a writer.
  static func shard(_ writer: Int) -> ShardKey {
    ShardKey(database: .default, relation: RelationID(16_384), shard: ShardID(UInt32(writer)))
  }

  /// The placements in the next write of a shard's writer, after `count` writes.
  static func placements(_ count: Int, of shard: ShardKey) -> [ShardPlacement] {
    placements(of: shard, leader: (count + 1) % nodes.count)
  }

  static func placements(of key: ShardKey, leader: Int) -> [ShardPlacement] {
    nodes.enumerated().map { position, node in
      ShardPlacement(
        shard: key.shard, node: node, role: position == leader ? .leader : .follower)
    }
  }
}
