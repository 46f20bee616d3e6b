import AionModel
import AionNode
import AionRaft
import AionSimulation
import Testing

@Suite("Simulated members that evict entries")
struct EvictionWorldTests {
  @Test("Leaders read their logs for members that were down, and all properties hold")
  func covered() {
    var reads = 0
    for seed in 1...20 as ClosedRange<UInt64> where reads < 3 {
      var scenario = Scenario(seed: seed, isLite: true)
      scenario.replicas = 3
      scenario.options.keptEntries = 1
      scenario.options.keptSize = .kibibytes(64)
      scenario.options.snapshotAfter = .kibibytes(64)
      scenario.options.raft.checkQuorum = true
      scenario.faults = FaultPlan()
      for kind in [.crash, .partition] as [FaultKind] { scenario.faults[kind] = .frequent }
      let report = BuiltInWorkload.catalog.run(scenario)
      #expect(report.violation == nil, "seed \(seed)")
      reads += report.coverage[.entriesRead]
    }
    #expect(reads >= 3)
  }
}
