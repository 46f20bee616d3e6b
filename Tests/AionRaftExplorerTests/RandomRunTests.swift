import AionRaftExplorer
import Foundation
import TestSupport
import Testing

@Suite("Random runs")
struct RandomRunTests {
  @Test("Groups of 3, 5 and 7 live through 2,000 events each, and agree once healed")
  func groupsAgree() throws {
    let chosen = ProcessInfo.processInfo.environment["AION_SEED"].flatMap(UInt64.init)
    let count = TestRun.count(full: 1000, quick: 15)
    var total = RandomTotal()
    for seed in chosen.map({ $0...$0 }) ?? 1...UInt64(count) {
      var run = try RandomRun(RandomPlan(seed: seed))
      do {
        try run.run()
      } catch let violation {
        Issue.record(
          "seed \(seed): \(violation); repeat with tools/raft-explore randomly --seed \(seed)")
      }
      total.add(run.tally)
    }
    guard chosen == nil else { return }
    #expect(total.sum.crashes > count)
    #expect(total.sum.changes > count)
    #expect(total.sum.reads > count)
    #expect(total.slowest <= RandomRun.healingLimit, "\(total.text)")
  }
}
