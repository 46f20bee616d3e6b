import AionModel
import AionSimulation
import TestSupport
import Testing

@Suite("A sharded store under faults")
struct LeadershipWorldTests {
  @Test("With granted leadership no write is lost, and the runs take every step")
  func granted() {
    var counts: [String: Int] = [:]
    for seed in 1...UInt64(TestRun.count(full: 500, quick: 15)) {
      let report = LeadershipWorld(LeadershipScenario(seed: seed)).run()
      #expect(report.violation == nil, "tools/aionsim shards --seed \(seed)")
      counts.merge(report.counts, uniquingKeysWith: +)
    }
    let steps = [
      "seal", "grant", "revoke", "beginVoters", "commitVoters", "divide", "finishSplit", "cancel",
      "recover",
    ]
    for kind in steps.map({ "step \($0)" }) + ["write", "read", "drop", "reserveStop"] {
      #expect(counts[kind, default: 0] > 0, "\(kind)")
    }
  }

  @Test("The same engine loses writes if it obeys recorded leadership")
  func recorded() {
    let isLost = (1...100 as ClosedRange<UInt64>).contains { seed in
      LeadershipWorld(LeadershipScenario(seed: seed, leadership: .recorded)).run().violation?
        .hasPrefix("a lost write") == true
    }
    #expect(isLost)
  }

  @Test("A seed gives the same run again")
  func repeatable() {
    func lines() -> [String] {
      var lines: [String] = []
      _ = LeadershipWorld(LeadershipScenario(seed: 7)) { lines.append($0) }.run()
      return lines
    }
    #expect(lines() == lines())
  }
}
