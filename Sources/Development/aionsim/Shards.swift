import AionModel
import AionSimulation
import ArgumentParser
import ShardWorlds

struct Shards: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Simulate a sharded store whose leaders the control plane elects.",
    discussion: """
      Nodes crash, pause, are cut off, lose disks and run twice; the control plane changes its \
      leader, is away, and is restored; operators drain, mark, move, split and restart. No shard \
      may have two leases or lose an acknowledged write, and in the end all must be at rest.
      With even seeds, tables, policies and nodes also come and go, and some faults last. The \
      status must then list every outage, and the log must stop growing.
      """)

  @OptionGroup var runs: SeedRuns
  @Flag(help: "Let the nodes obey recorded leadership instead, and see writes lost.")
  var recorded = false
  @Flag(help: "Make each shard a Raft group that reports its leader.") var reported = false

  func validate() throws {
    if recorded, reported { throw ValidationError("give --recorded or --reported") }
  }

  func run() throws {
    let kind: LeadershipKind = recorded ? .recorded : reported ? .reported : .granted
    try runs.run(kind == .granted ? "shards" : "shards --\(kind)") { seed, listener in
      let scenario = LeadershipScenario(seed: seed, leadership: kind)
      let report = LeadershipWorld(scenario, listener: listener).run()
      return (report.violation, report.duration, report.counts)
    }
  }
}
