import AionCatalog
import AionModel
import Testing

@Suite("A set of ranges")
struct DisjointRangesTests {
  @Test(
    "It has exactly the keys of the ranges that were inserted", arguments: 0..<10 as Range<UInt64>)
  func againstAList(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    func range() -> MetadataRange {
      let start = UInt8.random(in: 0..<240, using: &random)
      let length = UInt8.random(in: 0..<12, using: &random)
      let database = DatabaseID(UInt32.random(in: 0...1, using: &random))
      let isOpen = start > 230 && length > 8
      return MetadataRange(in: database, from: [start], before: isOpen ? nil : [start + length])
    }
    var ranges = DisjointRanges()
    var inserted: [MetadataRange] = []
    for _ in 0..<100 {
      inserted.append(range())
      ranges.insert(inserted[inserted.count - 1])
      for _ in 0..<10 {
        let asked = range()
        let key = MetadataKey(database: asked.database, bytes: asked.start)
        let isInside = inserted.contains { $0.contains(key) }
        try #require(ranges.contains(key) == isInside, "seed \(seed)")
        let overlapping = ranges.all.filter(asked.overlaps)
        try #require(Array(ranges.overlapping(asked)) == overlapping, "seed \(seed)")
      }
    }
    let all = Array(ranges.all)
    #expect(!zip(all, all.dropFirst()).contains { $0.overlaps($1) }, "seed \(seed)")
  }
}
