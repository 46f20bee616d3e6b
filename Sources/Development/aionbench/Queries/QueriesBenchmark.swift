import AionOutput
import ArgumentParser

/// Measures queries by SQL, as a client of PostgreSQL's protocol sends them over loopback.
struct QueriesBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "queries",
    abstract: "Time for queries by SQL in a large catalog.",
    discussion: """
      Each figure is microseconds for one query, from its text to its last row. A shard has three \
      voters on a thousand nodes and a number of its own, a table eight shards, and a database 125 \
      tables. The first query for a node makes the index that later ones use.
      """)

  @Option(help: "Shards in the catalog.")
  var shards = 1_000_000

  @Option(help: "Queries of each kind in a round.")
  var queries = 20

  @Option(help: "Rounds; the median counts.")
  var rounds = 5

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard shards >= 8, queries > 0, rounds > 0 else {
      throw ValidationError("there must be at least 8 shards, a query and a round")
    }
  }

  func run() async throws {
    StandardError.print("making \(shards) shards")
    let workload = try QueriesWorkload(shards: shards, queries: queries)
    var samples: [Sample] = []
    for round in 1...rounds {
      StandardError.print("round \(round) of \(rounds)")
      for (place, cost) in try await workload.run(round).enumerated() {
        if place == samples.count { samples.append(Sample(name: cost.query)) }
        samples[place].add(cost.microseconds)
      }
    }
    if json { return StandardOutput.print(try ["queries": samples].jsonText()) }
    StandardOutput.print(Table(of: samples, called: "µs for one, \(shards) shards").text)
  }
}
