import TestSupport
import Testing
import WorldMutants

@Suite("The shipped client code under faults, without a planted bug")
struct ClientWorldTests {
  private static let seeds = 1...TestRun.count(full: 100, quick: 10 as UInt64)

  @Test("Every answer fits the plain model", arguments: seeds)
  func safety(seed: UInt64) {
    #expect(ClientWorld(seed: seed).run().violation == nil, "seed \(seed): \(TestRun.command())")
  }

  @Test("A seed gives the same run each time", arguments: 1...5 as ClosedRange<UInt64>)
  func determinism(seed: UInt64) {
    #expect(ClientWorld(seed: seed).run() == ClientWorld(seed: seed).run())
  }

  @Test("The runs reach every event on which a check depends")
  func coverage() {
    var missing = Set(ClientWorld.Mark.allCases)
    for seed in 1...50 as ClosedRange<UInt64> where !missing.isEmpty {
      missing.subtract(ClientWorld(seed: seed).run().marks)
    }
    #expect(missing == [])
  }
}
