import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("Random additions, expiries, reservations and holds in a full store")
struct FullStoreTests {
  static let seeds = 0..<TestRun.count(full: 60, quick: 3 as UInt64)
  var machine = Machine()

  init() throws { try machine.apply(FullStoreGenerator.setup) }

  @Test("The second implementation answers and holds the same", arguments: seeds)
  mutating func reference(seed: UInt64) throws {
    var generator = FullStoreGenerator(seed: seed)
    var reference = ReferenceCluster()
    _ = try reference.apply(FullStoreGenerator.setup, at: 1).get()
    for index in 2...1_000 as ClosedRange<UInt64> {
      let batch = generator.batch(on: machine.snapshot)
      let found = machine.state.apply(batch, at: LogIndex(index))
      let expected = reference.apply(batch, at: index)
      let context: Comment = "seed \(seed), \(batch): \(TestRun.command())"
      try #require(found == expected, context)
      try #require(ReferenceExtras(machine.snapshot) == reference.extras, context)
    }
  }

  @Test("A refused batch changes nothing, and `mayRefuseHalfway` foresees it", arguments: seeds)
  mutating func halfway(seed: UInt64) throws {
    var generator = FullStoreGenerator(seed: seed)
    var refusedHalfway = 0
    for _ in 0..<1_000 {
      let before = machine.snapshot
      let commands = generator.writes(on: before)
      let context: Comment = "seed \(seed), \(commands): \(TestRun.command())"
      guard (try? machine.apply(CommandBatch(commands))) == nil else { continue }
      try #require(machine.snapshot.encoded() == before.encoded(), context)
      try #require(machine.snapshot.digest == before.digest, context)
      let passed = commands.indices.prefix { last in
        var trial = Machine(state: ClusterState(before))
        return (try? trial.apply(CommandBatch(Array(commands[...last])))) != nil
      }
      guard passed.contains(where: { !commands[$0].isCondition }) else { continue }
      try #require(before.mayRefuseHalfway(commands), context)
      refusedHalfway += 1
    }
    #expect(refusedHalfway > 20, "seed \(seed)")
  }
}
