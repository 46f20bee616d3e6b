import AionWire
import Testing

@Suite("The memory of a writer")
struct WireWriterTests {
  @Test(
    "A nested message is moved behind its length, with any room in the writer",
    arguments: [0, 127, 128, 16_383, 16_384])
  func nested(length: Int) {
    let body = (0..<length).map { UInt8(truncatingIfNeeded: $0) }
    var expected = WireWriter()
    expected.alwaysBytes(1, body)
    expected.varint(2, 5 as UInt64)
    for room in [0, length + 2, length + 3, length + 64] {
      var writer = WireWriter(reservingCapacity: room)
      writer.message(1) { $0.raw(body) }
      writer.varint(2, 5 as UInt64)
      #expect(writer.take() == expected.bytes, "room for \(room)")
    }
  }

  @Test("A copy keeps its bytes, and a writer that is used again shows none of the old ones")
  func reuse() {
    var writer = WireWriter(reservingCapacity: 64)
    writer.raw([1, 2, 3])
    let copy = writer
    writer.removeAll()
    writer.raw(9...10)
    #expect(copy.bytes == [1, 2, 3])
    #expect(writer.withUnsafeBytes { Array($0) } == [9, 10])
    #expect(writer.take() == [9, 10])
    #expect(writer.bytes.isEmpty)
  }
}
