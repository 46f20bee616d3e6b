import AionOutput
import ArgumentParser

/// Measures the state machine alone: one thread, without log and disk.
struct CatalogBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "catalog",
    abstract: "Time to apply, read, encode and decode in a large catalog, in memory.",
    discussion: """
      Each figure is nanoseconds for one operation. A shard has three voters on a hundred nodes, \
      and a table eight shards.
      """)

  @Option(help: "Shards in the catalog.")
  var shards = 1_000_000

  @Option(help: "Operations of each kind in a round.")
  var operations = 100_000

  @Option(help: "Rounds; the median counts.")
  var rounds = 3

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard shards >= 8, operations > 0, rounds > 0 else {
      throw ValidationError("there must be at least 8 shards, an operation and a round")
    }
  }

  func run() throws {
    var samples: [Sample] = []
    for round in 1...rounds {
      StandardError.print("round \(round) of \(rounds)")
      var workload = try CatalogWorkload(shards: shards, operations: operations)
      try workload.run()
      for (place, cost) in workload.costs.enumerated() {
        if place == samples.count { samples.append(Sample(name: cost.step)) }
        samples[place].add(cost.nanoseconds)
      }
    }
    if json { return StandardOutput.print(try ["catalog": samples].jsonText()) }
    StandardOutput.print(Table(of: samples, called: "ns for one, \(shards) shards").text)
  }
}
