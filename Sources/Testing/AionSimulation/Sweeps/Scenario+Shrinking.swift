extension Scenario {
  /// Leaves out faults, time, clients and members, as long as the same property is violated.
  ///
  /// - Parameter run: Runs a world, as `World<MyWorkload>($0).run()` does.
  /// - Returns: The report of the smallest run; that of this scenario if it passes.
  public func shrunk(running run: (Scenario) -> RunReport) -> RunReport {
    var best = run(self)
    guard let property = best.violation?.property else { return best }
    func takes(_ change: (inout Scenario) -> Void) -> Bool {
      var smaller = best.scenario
      change(&smaller)
      let report = run(smaller)
      if report.violation?.property == property { best = report }
      return report.violation?.property == property
    }
    while true {
      let before = best.scenario
      for kind in before.faults.occurring.reversed() { _ = takes { $0.faults[kind] = .off } }
      _ = [1, 2, 4, 8, 12, 16, 24, 32].map(Span.seconds).filter { $0 < before.duration }
        .contains { shorter in takes { $0.duration = shorter } }
      _ = (1..<max(1, before.clients)).contains { fewer in takes { $0.clients = fewer } }
      _ = (1..<max(1, before.replicas)).contains { fewer in takes { $0.replicas = fewer } }
      if best.scenario == before { return best }
    }
  }
}
