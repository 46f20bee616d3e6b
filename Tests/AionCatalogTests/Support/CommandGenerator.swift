import AionCatalog
import AionModel

/// Random commands about a few objects. Most are valid, and some must be refused.
struct CommandGenerator {
  private var generator: SplitMix64

  init(seed: UInt64) { generator = SplitMix64(seed: seed) }

  mutating func batch() -> CommandBatch {
    batches += 1
    let count = oneIn(4) ? Int.random(in: 0...5, using: &generator) : 1
    var batch = CommandBatch((0..<count).map { _ in next() })
    if oneIn(10) { batch.expectedCatalogVersion = CatalogVersion(UInt64(small(5))) }
    if oneIn(10) { batch.expectedPlacementEpoch = PlacementEpoch(UInt64(small(5))) }
    if oneIn(3) { batch.stamp = stamp() }
    return batch
  }

  /// There are few sessions, and their sequence numbers advance slowly, so that duplicates and late
  /// writes are frequent. Some stamps are ones that no client would send.
  private mutating func stamp() -> SessionStamp {
    stamps += 1
    let base = stamps / 8
    let sequence =
      oneIn(40) ? UInt64.max : oneIn(20) ? base + 1_500 : base + UInt64(small(6))
    return SessionStamp(
      session: SessionID(UInt64(small(5))), sequence: SequenceNumber(sequence),
      answeredBelow: SequenceNumber(oneIn(3) ? base + UInt64(small(3)) : base / 2))
  }

  private var stamps: UInt64 = 0
  private var batches: UInt64 = 0

  mutating func next() -> Command { Self.lots[small(Self.lots.count)].random(&self) }

  private static let lots = CommandRow.all.flatMap { repeatElement($0, count: $0.weight) }

  mutating func endpoint() -> String { oneIn(10) ? "" : "host:\(small(3))" }

  /// An epoch of the last few batches, so that it is sometimes the current one.
  mutating func epoch() -> PlacementEpoch {
    PlacementEpoch(batches - min(batches, UInt64(small(12))))
  }

  mutating func txnID() -> TxnID { TxnID(UInt64(small(30))) }

  mutating func participants() -> [TxnParticipant] {
    shardKeys().map { TxnParticipant(shard: $0, leader: oneIn(3) ? nodeID() : nil) }
  }

  mutating func scope() -> TxnScope {
    switch small(4) {
    case 0: .local
    case 1: .singleShard(shardKey())
    case 2: .readOnlyMultiShard(snapshot: SnapshotTimestamp(UInt64(small(9))), shards: shardKeys())
    default: .multiShardWrite(coordinator: nodeID(), shards: shardKeys())
    }
  }

  mutating func placements(of key: ShardKey) -> [ShardPlacement] {
    let nodes = Self.nodes.shuffled(using: &generator).prefix(small(4) + (oneIn(20) ? 0 : 1))
    var placements = nodes.enumerated().map { place, node in
      ShardPlacement(
        shard: key.shard, node: node,
        role: place == 0 ? .leader : oneIn(4) ? .learner : .follower,
        leaseEpoch: PlacementEpoch(UInt64(small(3))))
    }
    if oneIn(20), !placements.isEmpty { placements.append(placements[0]) }
    if oneIn(20), !placements.isEmpty { placements[0].role = .follower }
    if oneIn(20), !placements.isEmpty { placements[0].shard = 99 }
    return placements
  }

  mutating func shardKeys() -> [ShardKey] {
    (0..<small(4)).map { _ in shardKey() }
  }

  mutating func shardKey() -> ShardKey {
    ShardKey(
      database: DatabaseID(UInt32(small(4))), relation: RelationID(UInt64(small(3))),
      shard: ShardID(UInt32(small(4))))
  }

  mutating func databaseID() -> DatabaseID { DatabaseID(UInt32(small(8))) }

  mutating func limit() -> UInt32? { oneIn(2) ? nil : UInt32(small(3)) }

  mutating func nodeID() -> NodeID { Self.nodes[small(Self.nodes.count)] }

  mutating func name() -> String { Self.names[small(Self.names.count)] }

  mutating func small(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &generator) }

  mutating func oneIn(_ bound: Int) -> Bool { small(bound) == 0 }

  private static let nodes: [NodeID] = ["a", "b", "c", "d", "a-node-with-a-long-name", "übung"]
  private static let names = ["ada", "Ada", "bob", "default", "größe", "carol", "", "a\tb", "dave"]
}
