import AionSimulation
import ShardWorlds
import TestSupport
import Testing

@Suite("Runs with slowness")
struct SlowWorldTests {
  @Test(
    "A group that stays slow goes on committing",
    arguments: [48, 76] + (0..<TestRun.count(full: 24, quick: 0 as UInt64)))
  func group(seed: UInt64) {
    var scenario = Scenario(seed: seed)
    scenario.slowDown()
    let report = BuiltInWorkload(for: seed).run(scenario)
    #expect(report.violation == nil, "tools/aionsim run --seed \(seed) --slow")
  }

  @Test(
    "An engine that advances is awaited, and one that only claims to is not", .sweep,
    arguments: zip(
      [54, 114, 174, 234] as [UInt64], ["longCopy", "longHandOver", "stuckCounter", "endlessWork"]))
  func engine(seed: UInt64, ailment: String) {
    let report = LeadershipWorld(LeadershipScenario(seed: seed)).run()
    #expect(report.violation == nil, "tools/aionsim shards --seed \(seed)")
    #expect(report.counts["ailment: \(ailment)"] != nil)
  }
}
