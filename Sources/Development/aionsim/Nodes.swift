import AionSimulation
import ArgumentParser
import ShardWorlds

struct Nodes: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Simulate nodes with agents, and the maintenance of their shards.",
    discussion: """
      Nodes crash, are cut off, lose disks and die; operators drain and mark them; the leader of \
      the control plane changes. Every plan is checked against the reports, and in the end every \
      shard must have its voters and its spread.
      """)

  @OptionGroup var runs: SeedRuns

  func run() throws {
    try runs.run("nodes") { seed, listener in
      let report = MaintenanceWorld(MaintenanceScenario(seed: seed), listener: listener).run()
      return (report.violation, report.duration, report.counts)
    }
  }
}
