import AionCatalog
import AionModel
import Testing

@Suite("Who and why beside a batch")
struct ChangeOriginTests {
  private let author = ChangeOrigin.Author(
    role: "writer", credential: "token", address: "10.0.0.7")

  @Test("It is read back as it was written, and changes nothing of what the batch does")
  func roundTrip() throws {
    var batch = CommandBatch(.upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "h:1")))
    var plain = ClusterState()
    plain.apply(batch, at: 1)
    for origin in [
      ChangeOrigin(), ChangeOrigin(author: author), ChangeOrigin(cause: "größer\n\u{0}"),
      ChangeOrigin(author: author, cause: ""),
    ] {
      batch.origin = origin
      let read = try CommandBatch(decoding: batch.encoded())
      #expect(read.origin?.author == origin.author)
      #expect(read.origin?.cause == origin.cause)
      var state = ClusterState()
      state.apply(read, at: 1)
      #expect(state.snapshot.digest == plain.snapshot.digest)
    }
    #expect(ChangeOrigin(author: author).author == author)
  }

  @Test("Of many reasons each shard gets its own")
  func shards() {
    let keys = (1...2).map { ShardKey(database: 2, relation: 16_384, shard: ShardID($0)) }
    let origin = ChangeOrigin(cause: "\(keys[0]): node a is down\n\(keys[1]): node b is full")
    #expect(origin.cause(of: keys[1]) == "node b is full")
    #expect(ChangeOrigin(cause: "ticket 812").cause(of: keys[1]) == "ticket 812")
  }

  @Test("A pass that a client has asked for has its author, and its cause beside each reason")
  func requested() {
    let keys = (1...2).map { ShardKey(database: 2, relation: 16_384, shard: ShardID($0)) }
    let plans = "\(keys[0]): node a is down\n\(keys[1]): node b is full"
    let origin = ChangeOrigin(author: author, cause: "ticket 5").withPlans(plans)
    #expect(origin.author == author)
    #expect(origin.cause(of: keys[0]) == "node a is down; requested: ticket 5")
    #expect(ChangeOrigin(author: author).withPlans(plans).cause == plans)
    let longest = String(repeating: "x", count: ChangeOrigin.causeLimit.bytes)
    #expect(ChangeOrigin(cause: longest).withPlans(plans).cause == longest)
  }

  @Test("Bytes that are none say nothing")
  func nonsense() throws {
    var generator = SplitMix64(seed: 5)
    for _ in 0..<2_000 {
      let length = Int(generator.next() % 12)
      let bytes = (0..<length).map { _ in UInt8(truncatingIfNeeded: generator.next()) }
      let origin = try CommandBatch(decoding: [0x2A, UInt8(length)] + bytes).origin
      _ = (origin?.author, origin?.cause)
    }
  }
}
