import AionCatalog
import AionModel
import AionWire
import Testing

@Suite("Shards in a snapshot")
struct ShardChunkTests {
  @Test(
    "Two readers of chunks in turn give the same state as the decoder alone",
    arguments: [1, 300, 9_000])
  func readAhead(limit: Int) throws {
    let snapshot = try state(shards: 700)
    var readers = [ChunkReader(), ChunkReader()]
    var (ahead, alone) = (SnapshotDecoder(), SnapshotDecoder())
    var encoder = SnapshotEncoder(snapshot)
    var writer = WireWriter()
    var (chunks, shardChunks) = (0, 0)
    while encoder.fill(&writer, upTo: limit) {
      let chunk = writer.take()
      let shards = readers[chunks % 2].read(chunk)
      try ahead.read(chunk, as: shards)
      try alone.read(chunk, as: nil)
      chunks += 1
      if shards != nil { shardChunks += 1 }
    }
    #expect(shardChunks > 0 && shardChunks < chunks)
    for decoded in [
      try ahead.finish(appliedThrough: snapshot.applied),
      try alone.finish(appliedThrough: snapshot.applied),
    ] {
      #expect(decoded.digest == snapshot.digest)
      #expect(decoded.encoded() == snapshot.encoded())
      #expect(decoded.replicaCounts().elementsEqual(snapshot.replicaCounts()) { $0 == $1 })
      let key = ShardKey(database: 1, relation: 99, shard: 699)
      #expect(try decoded.key(of: .id(699)) == key)
    }
  }

  /// Shards with one to five replicas, on nodes with short and long names.
  private func state(shards: UInt32) throws -> ClusterSnapshot {
    var generator = SplitMix64(seed: 1)
    let nodes = try (0..<40).map { number in
      try NodeID("n\(number)" + String(repeating: "-", count: number) + "x")
    }
    var machine = Machine()
    for number in 0..<shards {
      let hosts = nodes.shuffled(using: &generator).prefix(1 + Int(number) % 5)
      let placements = hosts.enumerated().map { rank, node in
        ShardPlacement(
          shard: ShardID(number), node: node,
          role: rank == 0 ? .leader : rank == 3 ? .learner : .follower)
      }
      let key = ShardKey(
        database: 1, relation: RelationID(UInt64(number / 7)), shard: ShardID(number))
      try machine.apply(.upsertShard(ShardDescriptor(key: key, placements: placements)))
    }
    try machine.apply(.upsertNode("n1"), .beginTxn(.local))
    return machine.snapshot
  }

  @Test(
    "A shard has the bytes that WireWriter writes field by field", arguments: [0, 200] as [UInt64])
  func bytesOfShards(database: UInt64) throws {
    let names = try [1, 15, 16, 90, 127, 128, 255].map {
      try NodeID(String(repeating: "n", count: $0))
    }
    let numbers: [UInt64] = [0, 1, 127, 128, 70_000, 1 << 20, UInt64(UInt32.max)]
    let placements = zip(names, numbers).map { name, number in
      ShardPlacement(
        shard: ShardID(UInt32(number)), node: name, role: number == 1 ? .leader : .learner,
        leaseEpoch: PlacementEpoch(number * number))
    }
    let key = ShardKey(
      database: DatabaseID(UInt32(database)), relation: RelationID(.max), shard: 127)
    var expected = WireWriter()
    expected.message(5) { shard in
      shard.varint(1, database)
      shard.varint(2, UInt64.max)
      shard.varint(3, 127 as UInt64)
      for placement in placements {
        shard.message(4) { writer in
          writer.string(1, placement.node.name)
          writer.varint(2, UInt64(placement.role.rawValue))
          writer.varint(3, placement.leaseEpoch.rawValue)
          if placement.shard != 127 { writer.alwaysVarint(4, UInt64(placement.shard.rawValue)) }
        }
      }
    }
    var writer = WireWriter()
    ShardDescriptor(key: key, placements: placements).encodeField(into: &writer)
    #expect(writer.bytes == expected.bytes)
  }

  @Test("Many places are sorted by shard, then by table", arguments: [100, .max] as [UInt32])
  func manyPlaces(highest: UInt32) {
    var generator = SplitMix64(seed: 2)
    var places = (0..<70_000).map { number in
      ShardPlace(
        ShardKey(
          database: 1, relation: RelationID(UInt64(number)),
          shard: ShardID(.random(in: 0...highest, using: &generator))))
    }
    let expected = places.sorted()
    places.sortByShard()
    #expect(places == expected)
  }

  @Test("Other bytes are left to the decoder, which accepts or refuses them as ever")
  func otherBytes() throws {
    let valid = shard(7) + shard(8)
    #expect(ChunkReader.accepts(valid))
    let others: [String: [UInt8]] = [
      "out of order": shard(8) + shard(7),
      "twice": shard(7) + shard(7),
      "cut short": valid.dropLast(),
      "another record": valid + node(),
      "nodes out of order": shard(7, [("b", 1), ("a", 2)]),
      "a node twice": shard(7, [("a", 1), ("a", 2)]),
      "no leader": shard(7, [("a", 2)]),
      "two leaders": shard(7, [("a", 1), ("b", 1)]),
      "no replica": shard(7, []),
      "no such role": shard(7, [("a", 1), ("b", 4)]),
      "an invalid name": shard(7, [(" a", 1)]),
      "a zero that is written": shard(7) { $0.alwaysVarint(1, 0) },
      "a longer number": shard(7) { $0.raw([0x08, 0x81, 0x00]) },
      "an unknown field": shard(7) { $0.alwaysVarint(0x1FFF, 1) },
      "another shard's replica": shard(7) { writer in
        writer.message(4) { placement in
          placement.string(1, "a")
          placement.alwaysVarint(2, 1)
          placement.alwaysVarint(4, 9)
        }
      },
      "a replica's zero that is written": zeroEpoch,
      "a longer length": longerLength,
    ]
    for (name, bytes) in others {
      #expect(!ChunkReader.accepts(bytes), "\(name)")
      #expect(outcome(of: bytes, isReadAhead: true) == outcome(of: bytes, isReadAhead: false))
    }
  }

  @Test("Other bytes that are accepted give the state that the usual ones give")
  func otherBytesOfOneState() {
    let one = shard(7, [("a", 1)])
    for (name, bytes, usual) in [
      ("nodes out of order", shard(7, [("b", 1), ("a", 2)]), shard(7, [("a", 2), ("b", 1)])),
      ("an unknown field", shard(7) { $0.alwaysVarint(0x1FFF, 1) }, shard(7)),
      ("a replica's zero that is written", zeroEpoch, one),
      ("a longer length", longerLength, one),
    ] {
      #expect(
        outcome(of: bytes, isReadAhead: true) == outcome(of: usual, isReadAhead: true), "\(name)")
    }
    #expect(throws: Never.self) { try outcome(of: one, isReadAhead: true).get() }
  }

  @Test("A shard that is not above the last of the chunk before is refused")
  func chunksOutOfOrder() throws {
    var decoder = SnapshotDecoder()
    try decoder.read(ClusterSnapshot().encoded())
    try decoder.read(shard(8))
    #expect(throws: WireError.self) { try decoder.read(shard(7)) }
  }

  /// Shard 7 on node "a", with the epoch 0 that is left out otherwise.
  private let zeroEpoch: [UInt8] = [
    0x2A, 11, 0x18, 7, 0x22, 7, 0x0A, 1, 0x61, 0x10, 1, 0x18, 0,
  ]
  /// Shard 7 on node "a", with its length in two bytes.
  private let longerLength: [UInt8] = [0x2A, 0x89, 0, 0x18, 7, 0x22, 5, 0x0A, 1, 0x61, 0x10, 1]

  private func shard(
    _ number: UInt64, _ replicas: [(node: String, role: UInt64)] = [("a", 1), ("b", 2)],
    first: (inout WireWriter) -> Void = { _ in }
  ) -> [UInt8] {
    var writer = WireWriter()
    writer.message(5) { shard in
      first(&shard)
      shard.alwaysVarint(3, number)
      for replica in replicas {
        shard.message(4) { placement in
          placement.string(1, replica.node)
          placement.alwaysVarint(2, replica.role)
        }
      }
    }
    return writer.take()
  }

  private func node() -> [UInt8] {
    var writer = WireWriter()
    NodeDescriptor(id: "a", rpcEndpoint: "a:7000").encodeField(into: &writer)
    return writer.take()
  }

  /// The bytes of the decoded state, or the error.
  private func outcome(of chunk: [UInt8], isReadAhead: Bool) -> Result<[UInt8], WireError> {
    Result { () throws(WireError) in
      var decoder = SnapshotDecoder()
      try decoder.read(ClusterSnapshot().encoded())
      if isReadAhead { try decoder.read(chunk) } else { try decoder.read(chunk, as: nil) }
      let snapshot = try decoder.finish(appliedThrough: 1)
      return snapshot.encoded() + "\(snapshot.digest)".utf8
    }
  }
}

extension ChunkReader {
  fileprivate static func accepts(_ chunk: [UInt8]) -> Bool {
    var reader = ChunkReader()
    return reader.read(chunk) != nil
  }
}
