import AionOutput
import AionRaftExplorer
import ArgumentParser

struct Randomly: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "randomly",
    abstract: "Run groups of 3, 5 and 7 members through random events, each run from a seed.",
    discussion: """
      Messages are lost, duplicated and reordered. Members crash, are cut off, compact their \
      logs, are added and removed. Then all faults end, and the members must agree within \
      \(RandomRun.healingLimit) election timeouts.
      """)

  @Option(help: "The first seed.") var seed: UInt64 = 1
  @Option(help: "The number of seeds.") var seeds: UInt64 = 1
  @Option(help: "The number of events in each run.") var steps = 2000
  @Option(help: "Voters at the start; default: by the seed.") var voters: Int?
  @Flag(help: "Print every event.") var trace = false

  func validate() throws {
    guard steps >= 0, (1...7).contains(voters ?? 3) else {
      throw ValidationError("--steps is not below 0, and --voters from 1 to 7.")
    }
  }

  func run() throws {
    let start = ContinuousClock.now
    var total = RandomTotal()
    for seed in seed..<seed + seeds {
      let plan = RandomPlan(seed: seed, voters: voters, steps: steps)
      var run = try RandomRun(plan, trace: trace ? { StandardOutput.print($0) } : nil)
      do {
        try run.run()
      } catch let violation {
        StandardOutput.print("seed \(seed): \(violation)")
        let voters = voters.map { " --voters \($0)" } ?? ""
        StandardOutput.print(
          "repeat: raft-explore randomly --seed \(seed) --steps \(steps)\(voters) --trace")
        throw ExitCode(1)
      }
      total.add(run.tally)
    }
    StandardOutput.print("\(total.text) in \(start.duration(to: .now).seconds) s")
  }
}
