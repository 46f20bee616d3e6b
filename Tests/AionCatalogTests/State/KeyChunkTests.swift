import AionCatalog
import AionModel
import AionWire
import Testing

@Suite("Keys in a snapshot")
struct KeyChunkTests {
  /// Keys of three databases, with values that are packed and values that are not.
  private func state(keys: Int) throws -> ClusterSnapshot {
    var state = ClusterState()
    func apply(_ command: Command) throws {
      _ = try state.apply(CommandBatch(command), at: state.snapshot.applied.next).get()
    }
    try apply(.raiseFeatureLevel(to: .newest))
    var databases = [DatabaseID.cluster]
    for name in ["a", "b"] {
      try apply(.createDatabase(CreateDatabaseRequest(name: name, owner: "o"), createdAt: .epoch))
      databases.append(try #require(state.snapshot.database(named: name)).id)
    }
    for number in 0..<keys {
      let value = [UInt8](repeating: UInt8(number % 256), count: [0, 9, 192, 193, 9][number % 5])
      try apply(.putMetadata(Array("k/\(number)".utf8), value: value, in: databases[number % 3]))
    }
    return state.snapshot
  }

  @Test(
    "Chunks of any size give the same state as the decoder alone",
    arguments: [1, 700, 9_000, 40_000])
  func packed(limit: Int) throws {
    let snapshot = try state(keys: 1_500)
    var reader = ChunkReader()
    var (ahead, alone) = (SnapshotDecoder(), SnapshotDecoder())
    var encoder = SnapshotEncoder(snapshot)
    var writer = WireWriter()
    var keyChunks = 0
    while encoder.fill(&writer, upTo: limit) {
      let chunk = writer.take()
      let plain = reader.read(chunk)
      try ahead.read(chunk, as: plain)
      try alone.read(chunk, as: nil)
      if case .keys = plain { keyChunks += 1 }
    }
    #expect(keyChunks > 1)
    for decoded in [
      try ahead.finish(appliedThrough: snapshot.applied),
      try alone.finish(appliedThrough: snapshot.applied),
    ] {
      decoded.metadataRecords.checkInvariants()
      #expect(decoded.digest == snapshot.digest)
      #expect(decoded.metadataLength == snapshot.metadataLength)
      #expect(decoded.encoded() == snapshot.encoded())
    }
  }

  @Test("Other bytes are left to the decoder, which accepts or refuses them as ever")
  func otherBytes() {
    #expect(isPlain(key("a") + key("b")))
    let others: [String: [UInt8]] = [
      "out of order": key("b") + key("a"),
      "twice": key("a") + key("a"),
      "an unknown field": key("a") { $0.alwaysVarint(9, 1) },
      "a field twice": key("a") { $0.alwaysVarint(4, 2) },
      "a zero that is written": [0x72, 5, 0x12, 1, 0x61, 0x20, 0],
      "a longer length": [0x72, 0x85, 0, 0x12, 1, 0x61, 0x20, 1],
      "a longer number": [0x72, 6, 0x12, 1, 0x61, 0x20, 0x81, 0],
      "cut off": key("a").dropLast(),
    ]
    for (name, bytes) in others {
      #expect(!isPlain(bytes), "\(name)")
      #expect(outcome(of: [bytes], isReadAhead: true) == outcome(of: [bytes], isReadAhead: false))
    }
  }

  @Test("A key that is too long, or not above the last of the chunk before, is refused")
  func refused() {
    let longest = String(repeating: "k", count: Limits.metadataKeyLength.bytes)
    for isReadAhead in [false, true] {
      #expect(throws: Never.self) {
        try outcome(of: [key("a"), key(longest)], isReadAhead: isReadAhead).get()
      }
      for chunks in [[key("b"), key("a")], [key("a"), key("a")], [key(longest + "k")]] {
        #expect(throws: WireError.self) { try outcome(of: chunks, isReadAhead: isReadAhead).get() }
      }
    }
  }

  private func key(_ text: String, last: (inout WireWriter) -> Void = { _ in }) -> [UInt8] {
    var writer = WireWriter()
    writer.message(MetadataRecord.kind.field) { record in
      record.varint(1, DatabaseID.cluster.rawValue)
      record.string(2, text)
      record.alwaysVarint(4, 1)
      last(&record)
    }
    return writer.take()
  }

  private func isPlain(_ chunk: [UInt8]) -> Bool {
    var reader = ChunkReader()
    return reader.read(chunk) != nil
  }

  /// The bytes and the digest of the decoded state, or the error.
  private func outcome(of chunks: [[UInt8]], isReadAhead: Bool) -> Result<[UInt8], WireError> {
    Result { () throws(WireError) in
      var decoder = SnapshotDecoder()
      try decoder.read(ClusterSnapshot().encoded())
      for chunk in chunks {
        if isReadAhead { try decoder.read(chunk) } else { try decoder.read(chunk, as: nil) }
      }
      let snapshot = try decoder.finish(appliedThrough: 1)
      return snapshot.encoded() + "\(snapshot.digest)".utf8
    }
  }
}
