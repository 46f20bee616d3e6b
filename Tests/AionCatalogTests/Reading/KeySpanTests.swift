import AionCatalog
import AionModel
import Testing

@Suite("A key, a prefix or a range")
struct KeySpanTests {
  @Test("Two spans overlap if and only if a key is in both")
  func overlap() {
    let bounds: [[UInt8]] = [[], [1], [1, 0], [1, 1], [1, 255], [2], [255]]
    let keys = [DatabaseID.cluster, 7].flatMap { database in
      bounds.map { MetadataKey(database: database, bytes: $0) }
    }
    let spans = keys.flatMap { key -> [KeySpan] in
      let ends: [[UInt8]?] = [nil, [1, 1], [2]]
      return [.key(key), .prefix(key)]
        + ends.map { .range(MetadataRange(in: key.database, from: key.bytes, before: $0)) }
    }
    // The lowest key that two spans share is the beginning of one of them.
    for first in spans {
      for second in spans {
        let sharesKey = keys.contains { first.contains($0) && second.contains($0) }
        #expect(first.overlaps(second) == sharesKey, "\(first) and \(second)")
      }
    }
  }
}
