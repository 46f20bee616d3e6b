import AionSimulation
import TestSupport
import Testing

@Suite("Runs from seeds")
struct SeedTests {
  private func command(_ seed: UInt64) -> Comment {
    "repeat: tools/aionsim run --seed \(seed) --lite"
  }

  private func run(_ seed: UInt64) -> RunReport {
    BuiltInWorkload(for: seed).run(Scenario(seed: seed, isLite: true))
  }

  @Test("Every seed passes", arguments: 0..<TestRun.count(full: 60, quick: 1 as UInt64))
  func keepsPromises(part: UInt64) {
    for seed in (part * 5 + 1)...(part * 5 + 5) {
      let report = BuiltInWorkload(for: seed).run(Scenario(seed: seed))
      #expect(report.violation == nil, "repeat: tools/aionsim run --seed \(seed)")
    }
  }

  @Test("A member whose installed snapshot rots before its log has begun again recovers", .sweep)
  func rottenSnapshot() {
    let seed: UInt64 = 2_702_699
    #expect(BuiltInWorkload(for: seed).run(Scenario(seed: seed)).violation == nil)
  }

  @Test(
    "Every seed of small runs passes", arguments: 0..<TestRun.count(full: 10, quick: 1 as UInt64))
  func smallWorlds(part: UInt64) {
    for seed in (part * 10 + 1)...(part * 10 + 10) {
      let report = run(seed)
      #expect(report.violation == nil, command(seed))
    }
  }

  @Test("The same seed gives the same run, line for line", arguments: [1, 2, 3] as [UInt64])
  func sameSeed(seed: UInt64) {
    func lines() -> ([String], RunReport) {
      let listener = Listener()
      let scenario = Scenario(seed: seed, isLite: true)
      let report = World<CatalogWorkload>(scenario) { listener.lines.append($0) }.run()
      return (listener.lines, report)
    }
    let (first, firstReport) = lines()
    let (second, secondReport) = lines()
    #expect(first == second)
    #expect(firstReport == secondReport)
    #expect(first.count > 300)
  }

  @Test("Another seed gives another run", .sweep)
  func otherSeed() {
    let reports = (1...8).map { run($0) }
    #expect(Set(reports.map(\.fingerprint)).count == reports.count)
  }

  private final class Listener {
    var lines: [String] = []
  }
}
