/// The result of many runs.
public struct SweepReport: Sendable, CustomStringConvertible {
  /// The number of seeds.
  public fileprivate(set) var runs = 0
  /// The runs that have violated a property.
  public fileprivate(set) var failures: [RunReport] = []
  /// How often each fault and each rare case occurred.
  package fileprivate(set) var coverage = CoverageMarks()

  /// Whether every property held in every run.
  public var hasPassed: Bool { failures.isEmpty }

  /// The first ten failures with their seeds.
  public var description: String {
    (["\(failures.count) of \(runs) seeds failed"]
      + failures.prefix(10).map { "seed \($0.scenario.seed): \($0.violation?.description ?? "")" })
      .joined(separator: "\n")
  }
}

extension Workload {
  /// Runs a world for each seed.
  ///
  /// On Linux, other processes of this program also apply the commands of the first run that
  /// passes. If their digests or snapshots differ, that run violates `determinism`. They end before
  /// `main`, and find the state machine by name, which must not be private.
  ///
  /// - Parameters:
  ///   - scenario: The scenario of a seed.
  ///   - progress: Called after each run.
  public static func sweep(
    seeds: some Sequence<UInt64>, scenario: (UInt64) -> Scenario = { Scenario(seed: $0) },
    progress: (RunReport) -> Void = { _ in }
  ) -> SweepReport {
    var total = SweepReport()
    var isCompared = false
    for seed in seeds {
      let world = World<Self>(scenario(seed))
      if !isCompared { world.writes = [] }
      var report = world.run()
      if report.hasPassed, let writes = world.writes, !writes.isEmpty {
        isCompared = true
        report.violation = SecondProcess.compare(Machine.self, after: writes)
      }
      total.runs += 1
      total.coverage.add(report.coverage)
      if !report.hasPassed { total.failures.append(report) }
      progress(report)
    }
    return total
  }

  /// The smallest run that violates the same property as the scenario; its own run if it passes.
  public static func shrink(_ scenario: Scenario) -> RunReport {
    scenario.shrunk { World<Self>($0).run() }
  }
}
