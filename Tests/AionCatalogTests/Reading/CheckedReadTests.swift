import AionCatalog
import AionModel
import AionWire
import Testing

@Suite("The subject of a transaction's read on the wire")
struct CheckedReadTests {
  private static let key = MetadataKey(database: 2, bytes: [3])
  private static let range = MetadataRange(in: 2, from: [3], before: nil)

  private static let keyBytes: [UInt8] = [0x22, 7, 0x0a, 5, 0x08, 2, 0x12, 1, 3]
  private static let listingBytes: [UInt8] = [0x32, 9, 0x0a, 5, 0x08, 2, 0x12, 1, 3, 0x18, 5]
  private static let countBytes: [UInt8] = [0x3a, 5, 0x08, 2, 0x12, 1, 3]

  private func encoded(_ read: CheckedRead) -> [UInt8] {
    var writer = WireWriter()
    read.encode(into: &writer)
    return writer.take()
  }

  private func decoded(_ bytes: [UInt8]) throws -> CheckedRead {
    try WireReader.reading(bytes) { reader throws(WireError) in
      try CheckedRead(MessageFields(reader))
    }
  }

  @Test("Each subject has the bytes of release 0.7.0, and is read back from them")
  func bytes() throws {
    let prefixBytes: [UInt8] = [0x22, 7, 0x12, 5, 0x08, 2, 0x12, 1, 3]
    let table = StateCondition.TableName("t", in: 2, schema: "s")
    let samples: [(CheckedRead.Subject, [UInt8])] = [
      (.nothing, []),
      (.key(Self.key), Self.keyBytes),
      (.prefix(Self.key, after: nil), prefixBytes),
      (.prefix(Self.key, after: [9]), prefixBytes + [0x2a, 1, 9]),
      (.listing(RangeQuery(Self.range, limit: 5)), Self.listingBytes),
      (.counts([Self.range, Self.range]), Self.countBytes + Self.countBytes),
      (.database(.name("a")), [0x22, 5, 0x1a, 3, 0x12, 1, 97]),
      (.table(table), [0x22, 10, 0x22, 8, 0x08, 2, 0x12, 1, 115, 0x1a, 1, 116]),
    ]
    for (subject, bytes) in samples {
      var read = CheckedRead()
      read.subject = subject
      #expect(encoded(read) == bytes, "\(subject)")
      #expect(encoded(try decoded(bytes)) == bytes, "\(subject)")
    }
  }

  @Test("Of several subjects in one request, the one with the lowest field counts")
  func severalSubjects() throws {
    let ranges = Self.countBytes + Self.listingBytes
    #expect(encoded(try decoded(ranges)) == Self.listingBytes)
    #expect(encoded(try decoded(ranges + Self.keyBytes)) == Self.keyBytes)
  }
}
