import AionModel
import AionPlacement
import AionSimulation
import ShardWorlds
import TestSupport
import Testing

@Suite("Simulated nodes, and the maintenance of their shards")
struct MaintenanceWorldTests {
  private func run(_ scenario: MaintenanceScenario) -> MaintenanceWorld.Report {
    let report = MaintenanceWorld(scenario).run()
    #expect(report.violation == nil, "repeat: tools/aionsim nodes --seed \(scenario.seed)")
    return report
  }

  @Test("Every property holds, and the runs have every kind of fault and of plan", .sweep)
  func sweep() {
    var counts: [String: Int] = [:]
    for seed in 1...150 as ClosedRange<UInt64> {
      counts.merge(run(MaintenanceScenario(seed: seed)).counts, uniquingKeysWith: +)
    }
    let kinds =
      MaintenancePass.Step.allCases.map { "plan: \($0.rawValue)" } + [
        "node expired", "node departed", "node died", "disk lost", "drain begun", "learners stall",
        "control plane lost its leader", "learner placed by hand", "registration given back",
      ]
    for kind in kinds { #expect(counts[kind, default: 0] > 0, "\(kind)") }
  }

  @Test("Under changing policies and pauses, every shard ends up as its policy says")
  func policies() {
    var counts: [String: Int] = [:]
    for seed in 1...TestRun.count(full: 36, quick: 2 as UInt64) {
      let scenario = MaintenanceScenario(seed: 100 + 2 * seed)
      if scenario.hasPolicies { counts.merge(run(scenario).counts, uniquingKeysWith: +) }
    }
    #expect(counts["rules changed", default: 0] > 0)
    #expect(counts["plan in a pause", default: 0] >= TestRun.count(full: 1, quick: 0))
  }

  @Test("A seed always gives the same run")
  func determinism() {
    for seed in 1...TestRun.count(full: 5, quick: 1 as UInt64) {
      #expect(run(MaintenanceScenario(seed: seed)) == run(MaintenanceScenario(seed: seed)))
    }
  }

  @Test("The final spread is the same under the tightest and the widest limits", .sweep)
  func limits() {
    var compared = 0
    for seed in 1...20 as ClosedRange<UInt64> {
      let runs = [1, 1_000].map { limit in
        var scenario = MaintenanceScenario(seed: seed)
        scenario.weather = .rough
        scenario.rules.options.replicaBalance = ReplicaBalanceOptions(maxMoves: limit)
        scenario.rules.options.repair = ReplicaRepairOptions(
          maxRepairs: limit, maxLearnersPerShard: min(limit, 3), maxLearnersPerNode: limit)
        return run(scenario)
      }
      // A change of leaders may have lost an operator's command in one run only.
      guard runs[0].nodes == runs[1].nodes else { continue }
      compared += 1
      #expect(runs[0].spread == runs[1].spread, "seed \(seed)")
    }
    #expect(compared >= 10)
  }
}
