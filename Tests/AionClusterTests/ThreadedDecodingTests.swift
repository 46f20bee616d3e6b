import AionCatalog
import AionCluster
import AionNode
import AionWire
import Testing

@Suite("A snapshot that several threads decode", .timeLimit(.minutes(5)))
struct ThreadedDecodingTests {
  private let snapshot: ClusterSnapshot

  /// Shards on nodes with names of every length.
  init() throws {
    var state = ClusterState()
    for number in 1...600 {
      let key = ShardKey(database: 1, relation: 7, shard: ShardID(UInt32(number)))
      let node = try NodeID(String(repeating: "n", count: 1 + number % 255))
      let shard = ShardDescriptor(
        key: key, placements: [ShardPlacement(shard: key.shard, node: node, role: .leader)])
      _ = try state.apply(CommandBatch(.upsertShard(shard)), at: LogIndex(UInt64(number))).get()
    }
    snapshot = state.snapshot
  }

  private func chunks(of length: Int) -> [[UInt8]] {
    var (encoder, writer) = (SnapshotEncoder(snapshot), WireWriter())
    var chunks: [[UInt8]] = []
    while encoder.fill(&writer, upTo: length) { chunks.append(writer.take()) }
    return chunks
  }

  private func decode(_ chunks: [[UInt8]]) throws(NodeFault) -> ClusterSnapshot {
    var rest = chunks[...]
    return try ClusterSnapshot.decodeOnThreads(at: 600) { rest.popFirst() }
  }

  @Test("It is the state that was written", arguments: [1, 2_000, 40_000, 1 << 20])
  func same(length: Int) throws {
    let decoded = try decode(chunks(of: length))
    #expect(decoded.digest == snapshot.digest)
    #expect(Array(decoded.shards()) == Array(snapshot.shards()))
    #expect(decoded.replicaCounts().elementsEqual(snapshot.replicaCounts()) { $0 == $1 })
  }

  @Test("Chunks out of order are refused, at the start and at the end")
  func disorder() {
    let ordered = chunks(of: 2_000)
    for place in [1, ordered.count - 2] {
      var swapped = ordered
      swapped.swapAt(place, place + 1)
      #expect(throws: NodeFault.self) { try decode(swapped) }
    }
  }
}
