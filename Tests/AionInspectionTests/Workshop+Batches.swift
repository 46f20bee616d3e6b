import AionCatalog
import AionModel
import AionRaft
import Foundation
import Testing

/// A batch of a segment, as its header tells.
struct WrittenBatch {
  var file: String
  var offset: Int
  var length: Int
  var first: UInt64
  var count: Int
}

extension Workshop {
  /// The batches of the log in the order in which they were written (Docs/Reference/LogFormat.md).
  func batches() throws -> [WrittenBatch] {
    var batches: [WrittenBatch] = []
    for name in try names(in: "log") where name.hasSuffix(".log") {
      let bytes = try Data(contentsOf: file("log/" + name))
      var offset = 0
      while offset + 64 <= bytes.count, number(bytes, offset, UInt32.self) == 0x184D_2A50 {
        var length = Int(number(bytes, offset + 4, UInt32.self)) + 8
        if bytes[(offset + 12)..<(offset + 16)] == Data("BTCH".utf8) {
          length += Int(number(bytes, offset + 16, UInt32.self))
          batches.append(
            WrittenBatch(
              file: "log/" + name, offset: offset, length: length,
              first: number(bytes, offset + 24, UInt64.self),
              count: Int(number(bytes, offset + 32, UInt32.self))))
        }
        offset += length
      }
    }
    return batches
  }

  /// Writes one batch, in which each entry adds a node with its number.
  func writeNodes(
    _ numbers: ClosedRange<UInt64>, named name: String = "node", _ term: Term, commit: UInt64
  ) throws {
    let batches = try numbers.map { CommandBatch(Workshop.node(try NodeID("\(name)-\($0)"))) }
    try write(batches, from: numbers.lowerBound, term: term, commit: commit)
  }

  /// Writes one batch that is so long that its segment ends with it.
  func writeLong(_ numbers: ClosedRange<UInt64>, _ term: Term, commit: UInt64) throws {
    var generator = SplitMix64(seed: numbers.lowerBound)
    let entries = numbers.map { index in
      let bytes = (0..<4_000).map { _ in UInt8(truncatingIfNeeded: generator.next()) }
      return Entry(index: LogIndex(index), term: term, payload: .command(bytes))
    }
    try write(entries, term: term, commit: commit)
  }

  /// Damages what is in a batch. Its header still tells which entries it had.
  func damageContent(of batch: WrittenBatch) throws {
    try damage(batch.file, at: batch.offset + batch.length - 1)
  }

  /// Damages the header of the newest batch with these entries, so that nothing tells what it had.
  func damageHeader(from first: UInt64, count: Int) throws {
    let batch = try #require(try batches().last { $0.first == first && $0.count == count })
    try damage(batch.file, at: batch.offset + 24)
  }

  private func number<Number: FixedWidthInteger>(
    _ bytes: Data, _ offset: Int, _ type: Number.Type
  ) -> Number {
    bytes.withUnsafeBytes {
      Number(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: type))
    }
  }
}
