import AionServer
import TestSupport
import Testing

@Suite("The shares of prefixes")
struct PrefixSharesTests {
  @Test("They are those of grouping each key by itself", arguments: 0..<20 as Range<UInt64>)
  func randomKeys(seed: UInt64) throws {
    var generator = SplitMix64(seed: seed)
    func text(upTo length: Int) -> [UInt8] {
      (0..<Int.random(in: 0...length, using: &generator)).compactMap { _ in
        "abc/:-_".utf8.randomElement(using: &generator)
      }
    }
    let keys = Set((0..<300).map { _ in [97] + text(upTo: 5) })
    var state = ClusterState()
    let puts = keys.map { Command.putMetadata($0, value: []) }
    _ = try state.apply(CommandBatch([.raiseFeatureLevel(to: 2)] + puts), at: 1).get()
    let prefix = [97] + text(upTo: 1)
    let groups = Dictionary(grouping: keys.filter { $0.starts(with: prefix) }) { key in
      let rest = key[prefix.count...]
      let end =
        rest.firstIndex(where: "/:".utf8.contains) ?? rest.firstIndex(where: "-_".utf8.contains)
      return MetadataKey(database: .cluster, bytes: end.map { Array(key[...$0]) } ?? key)
    }
    let expected = groups.mapValues { $0.reduce(0) { $0 + $1.count + 128 } }
      .sorted { ($1.value, $0.key) < ($0.value, $1.key) }
    for limit in [0, 1, 7, 1_000] {
      let shares = PrefixShares(of: state.snapshot, under: prefix, in: nil, limit: limit)
      let context: Comment = "seed \(seed), limit \(limit): \(TestRun.command())"
      #expect(shares.largest.map(\.prefix) == expected.prefix(limit).map(\.key), context)
      #expect(
        shares.largest.map(\.share.size.bytes) == expected.prefix(limit).map(\.value), context)
      #expect(
        shares.others.keys == expected.dropFirst(limit).flatMap { groups[$0.key] ?? [] }.count)
    }
  }
}
