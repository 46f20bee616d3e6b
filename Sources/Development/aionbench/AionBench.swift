import AionOutput
import ArgumentParser
import Dispatch

@main
enum Program {
  /// Waits on the main thread. An asynchronous main function would end that thread, and valgrind
  /// with it.
  static func main() {
    StandardStreams.prepare()
    let ended = DispatchSemaphore(value: 0)
    Task.detached {
      await AionBench.main(nil)
      ended.signal()
    }
    ended.wait()
    if !Build.isOptimized {
      StandardError.print(
        "aionbench: this build is not optimised, so its figures do not count; run tools/aionbench")
    }
  }
}

/// The benchmarks. Only `instructions` fails because of a figure. Compare only figures of the same
/// run.
struct AionBench: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "aionbench",
    abstract: "Measure aion-cluster on this machine.",
    discussion: """
      Each comparison is made within one run, in which the sides take turns for several rounds. \
      The output shows the median of the rounds, the lowest and the highest. A side is noisy when \
      its highest round is more than half above its lowest.

      Servers and clients all run on this machine, so compare the figures of one run only.
      """,
    subcommands: [
      AgentsBenchmark.self, HostsBenchmark.self, HTTPBenchmark.self, ClusterBenchmark.self,
      CommitBenchmark.self, CountersBenchmark.self, StoreBenchmark.self, FollowerBenchmark.self,
      HoldsBenchmark.self, HotPathRun.self, IndexesBenchmark.self, InstructionsBenchmark.self,
      CallsBenchmark.self,
      KeysBenchmark.self, GrowthRun.self, OpeningRun.self, PeerRun.self, PeersBenchmark.self,
      PlacementBenchmark.self, QueriesBenchmark.self, RecoverBenchmark.self,
      CacheBenchmark.self, SpaceBenchmark.self, TablesBenchmark.self,
      TransactionsBenchmark.self, UndoBenchmark.self, WatchBenchmark.self,
    ])
}
