import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("Batches that change the state in place")
struct InPlaceBatchTests {
  /// It always holds. A condition after a write makes a batch keep the old state.
  private static let lastCheck = Command.check(.metadata([0xFF], hasIndex: 0))

  /// Draws commands about a few keys, of which some are refused for each of the reasons.
  private struct Drawing {
    var generator: SplitMix64

    private mutating func isOne(in count: Int) -> Bool { number(below: count) == 0 }

    mutating func number(below count: Int) -> Int { .random(in: 0..<count, using: &generator) }

    private mutating func key() -> [UInt8] {
      if isOne(in: 60) { return [UInt8](repeating: 1, count: 1_025) }
      return (0...number(below: 2)).map { _ in UInt8(number(below: 3)) }
    }

    private mutating func database() -> DatabaseID {
      isOne(in: 40) ? 99 : isOne(in: 2) ? 2 : .cluster
    }

    private mutating func index(
      of key: [UInt8], in id: DatabaseID, _ state: ClusterSnapshot
    )
      -> LogIndex
    {
      // The last is the index that an earlier write of the batch gives.
      isOne(in: 12) ? state.applied.next : state.metadata(key, in: id)?.index ?? .zero
    }

    mutating func condition(on state: ClusterSnapshot) -> Command {
      let (key, id) = (key(), database())
      return .check(.metadata(key, in: id, hasIndex: index(of: key, in: id, state)))
    }

    mutating func write(on state: ClusterSnapshot) -> Command {
      let (key, id) = (key(), database())
      let expected = isOne(in: 3) ? index(of: key, in: id, state) : nil
      if isOne(in: 10) { return .deleteMetadataPrefix(key, in: id) }
      if isOne(in: 5) { return .deleteMetadata(key, in: id, expecting: expected) }
      let length = isOne(in: 200) ? Limits.metadataValueLength.bytes + 1 : number(below: 200)
      return .putMetadata(
        key, value: Array(repeating: 7, count: length), in: id, expecting: expected)
    }
  }

  @Test(
    "Outcomes and digests are those of a batch that keeps the old state",
    arguments: 0..<TestRun.count(full: 100, quick: 3 as UInt64))
  func sameAsWithCopy(seed: UInt64) throws {
    var drawing = Drawing(generator: SplitMix64(seed: seed))
    var state = try Machine.shop(with: .raiseFeatureLevel(to: 6), .setMetadataRoom(3_000)).state
    var (inPlace, refusals) = (0, 0)
    for _ in 0..<500 {
      let index = state.snapshot.applied.next
      var commands = (0..<drawing.number(below: 3)).map { _ in drawing.condition(on: state.snapshot)
      }
      commands += (0..<2 + drawing.number(below: 3)).map { _ in drawing.write(on: state.snapshot) }
      let context: Comment = "seed \(seed), index \(index): \(TestRun.command())"
      try #require(state.snapshot.mayRefuseHalfway(commands + [Self.lastCheck]), context)
      if !state.snapshot.mayRefuseHalfway(commands) { inPlace += 1 }

      var reference = state
      let expected = reference.apply(CommandBatch(commands + [Self.lastCheck]), at: index)
      let found = state.apply(CommandBatch(commands), at: index)
      if case .failure = found { refusals += 1 }
      try #require(
        found.map(\.outcomes) == expected.map { Array($0.outcomes.dropLast()) }, context)
      try #require(state.snapshot.digest == reference.snapshot.digest, context)
    }
    #expect(inPlace > 50, "seed \(seed)")
    #expect(refusals > 50, "seed \(seed)")
  }

  @Test("A long batch that expects indexes runs in place, unless it has written such a key before")
  func longBatch() throws {
    var machine = try Machine.shop(with: .raiseFeatureLevel(to: 6))
    let puts = (0..<100).map { Command.putMetadata([1, UInt8($0)], value: [], expecting: .zero) }
    #expect(!machine.snapshot.mayRefuseHalfway(puts))
    for repeated in [puts[0], puts[15], puts[16], puts[99]] {
      #expect(machine.snapshot.mayRefuseHalfway(puts + [repeated]))
    }
    let applied = try machine.apply(puts[0])
    let expecting = Command.putMetadata([1, 0], value: [], expecting: applied.index)
    let others = Array(puts.dropFirst())
    #expect(!machine.snapshot.mayRefuseHalfway(others + [expecting]))
    #expect(machine.snapshot.mayRefuseHalfway(others + [.deleteMetadataPrefix([1]), expecting]))
  }

  @Test("A write of a higher feature level takes back the writes before it")
  func level() throws {
    var machine = try Machine.shop(with: .raiseFeatureLevel(to: 4))
    #expect(machine.refusal(of: .putMetadata([1], value: []), .deleteMetadataPrefix([2])) != nil)
  }
}
