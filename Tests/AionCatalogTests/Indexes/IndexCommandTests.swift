import AionCatalog
import AionModel
import Testing

@Suite("Building and dropping an index")
struct IndexCommandTests {
  private let index = IndexDefinition("i/", by: "a", isUnique: true)
  private var machine = Machine()

  init() throws { try machine.apply(.raiseFeatureLevel(to: 8)) }

  private func puts(_ numbers: Range<Int>) -> CommandBatch {
    CommandBatch(numbers.map { .put("i/\(10_000 + $0)", #"{"a":\#($0),"b":1}"#) })
  }

  private func count() throws -> Int {
    try index.entries(equalTo: [], from: nil, before: nil).requireEntries(in: machine.snapshot)
      .count
  }

  @Test("A build goes from the highest key down, and writes keep up the finished part")
  mutating func steps() throws {
    try machine.apply(puts(0..<3_000))
    try machine.apply(.buildIndex(index))
    #expect(machine.snapshot.indexEntries.count == 2_000)
    #expect((try? count()) == nil)
    try machine.apply(puts(3_000..<3_010))
    try machine.apply(
      .deleteMetadataRange(from: Array("i/10990".utf8), before: Array("i/11010".utf8)))
    // This key is not indexed yet, so only the next step finds the duplicate.
    try machine.apply(.put("i/10005", #"{"a":2500}"#))
    #expect(machine.snapshot.flawOfIndexes == nil)
    machine.state = ClusterState(try machine.snapshot.fetched(at: .newest))
    #expect(
      machine.words(refusing: .buildIndex(index)).contains(#""i/10005" and metadata "i/12500""#))
    try machine.apply(.deleteMetadata(Array("i/10005".utf8)))
    #expect(try machine.bumps(of: .buildIndex(index)) == .state)
    #expect(try machine.bumps(of: .buildIndex(index)) == .nothing)
    #expect(try count() == 2_989)
    #expect(machine.snapshot.flawOfIndexes == nil)
  }

  @Test("A step ends after 1 MiB")
  mutating func longValues() throws {
    let text = String(repeating: "x", count: 600_000)
    for number in 0..<3 {
      try machine.apply(.put("i/\(number)", #"{"a":\#(number),"b":"\#(text)"}"#))
    }
    try machine.apply(.buildIndex(index))
    #expect(machine.snapshot.indexEntries.count == 2)
  }

  @Test("A drop leaves the state as if the index had never been built")
  mutating func drop() throws {
    try machine.apply(puts(0..<500))
    let before = machine.snapshot
    try machine.apply(.buildIndex(index))
    #expect(machine.snapshot.metadataLength.bytes > before.metadataLength.bytes + 500 * 128)
    #expect(try machine.bumps(of: .dropIndex(index)) == .state)
    #expect(try machine.bumps(of: .dropIndex(index)) == .nothing)
    #expect(machine.snapshot.digest == before.digest)
    #expect(machine.snapshot.metadataLength == before.metadataLength)
  }

  @Test("Entries count in the room, and a full store still takes writes that do not grow")
  mutating func room() throws {
    try machine.apply(puts(1..<3))
    try machine.apply(.buildIndex(index))
    try machine.apply(.setMetadataRoom(ByteCount(machine.snapshot.metadataLength.bytes + 200)))
    #expect(machine.refusal(of: puts(3..<4))?.isOfFullRoom == true)
    #expect(machine.refusal(of: .buildIndex(IndexDefinition("i/", by: "b")))?.isOfFullRoom == true)
    try machine.apply(.setMetadataRoom(machine.snapshot.metadataLength))
    try machine.apply(.put("i/10001", #"{"a":7}"#), .deleteMetadata(Array("i/10002".utf8)))
    try machine.apply(.dropIndex(index))
  }

  @Test("A prefix has eight indexes, and a batch changes 65,536 entries")
  mutating func limits() throws {
    for list in ["a", "b", "a,b", "b,a"] {
      for list in [list, list + ":optional"] {
        try machine.apply(.buildIndex(IndexDefinition("i/", by: list)))
      }
    }
    #expect(machine.words(refusing: .buildIndex(index)).contains("indexes of a prefix"))
    #expect(machine.refusal(of: puts(0..<8_193))?.message.contains("index entries") == true)
  }

  @Test("A range that is too long to be deleted key by key takes its entries with it")
  mutating func longRange() throws {
    try machine.apply(.buildIndex(index))
    try machine.apply(puts(0..<2_010))
    try machine.apply(.deleteMetadataRange(from: Array("i/".utf8), before: Array("i/12000".utf8)))
    #expect(try count() == 10)
    #expect(machine.snapshot.flawOfIndexes == nil)
  }

  @Test("A deletion of the whole prefix has no limit")
  mutating func wholePrefix() throws {
    try machine.apply(.buildIndex(index))
    let empty = machine.snapshot
    try machine.apply(puts(0..<10_001))
    try machine.apply(.deleteMetadataPrefix(Array("i".utf8)))
    #expect(machine.snapshot.digest == empty.digest)
    #expect(machine.snapshot.metadataLength == empty.metadataLength)
  }

  @Test("An addition is a write like any other, and the keys of a database have no index")
  mutating func otherWrites() throws {
    try machine.apply(.buildIndex(index), .createDatabase("shop"))
    #expect(
      machine.words(refusing: .addToMetadata(Array("i/n".utf8), amount: 1)).hasPrefix("ZA148"))
    try machine.apply(.putMetadata(Array("i/n".utf8), value: [], in: 2), .put("i", ""))
    #expect(try count() == 0)
  }
}
