import AionModel
import AionSimulation
import ArgumentParser

struct Shards: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Simulate a sharded store whose leaders the control plane elects.",
    discussion: """
      Nodes crash, pause, are cut off, lose disks and run twice; the control plane changes its \
      leader, is away, and is restored; operators drain, mark, move, split and restart. No shard \
      may have two leases or lose an acknowledged write, and in the end all must be at rest.
      """)

  @OptionGroup var runs: SeedRuns
  @Flag(help: "Let the nodes obey recorded leadership instead, and see writes lost.")
  var recorded = false

  func run() throws {
    try runs.run(recorded ? "shards --recorded" : "shards") { seed, listener in
      let scenario = LeadershipScenario(seed: seed, leadership: recorded ? .recorded : .granted)
      let report = LeadershipWorld(scenario, listener: listener).run()
      return (report.violation, report.duration, report.counts)
    }
  }
}
