import AionModel
import Testing

@Suite("The hash of a key")
struct RoutingValueTests {
  /// Computed by a second implementation, in Python.
  static let vectors: [([UInt8], UInt64)] = [
    ([], 0xF52A_15E9_A9B5_E89B), (Array("a".utf8), 0x02C0_BDBF_4814_20F8),
    (Array("order-1".utf8), 0xEDF2_3FC2_E07F_A9D3), ([0, 0, 0, 1], 0x6160_0E56_E10F_F2DA),
  ]

  @Test("It never changes", arguments: vectors)
  func vector(key: [UInt8], hash: UInt64) { #expect(TableRouting.hash(of: key) == hash) }

  @Test("Short keys that count up spread evenly over 16 ranges")
  func spread() {
    let forms: [(UInt64) -> [UInt8]] = [
      { [UInt8](bigEndian: $0) }, { Array([UInt8](bigEndian: $0).suffix(2)) },
      { Array("\($0)".utf8) }, { Array("order-\($0)".utf8) },
    ]
    for form in forms {
      var counts = [Int](repeating: 0, count: 16)
      for number in 0..<16_000 as Range<UInt64> {
        counts[Int(TableRouting.hash(of: form(number)) >> 60)] += 1
      }
      // Four standard deviations.
      #expect(counts.allSatisfy { abs($0 - 1_000) <= 125 }, "\(counts)")
    }
  }
}
