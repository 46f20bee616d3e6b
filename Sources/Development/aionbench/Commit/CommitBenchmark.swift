import AionCluster
import AionOutput
import ArgumentParser
import Foundation

/// Measures durable writes per second, beside plain synced writes to the same disk.
struct CommitBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "commit",
    abstract: "Durable writes per second by number of tasks, beside a plain pwrite+fdatasync loop.")

  @Option(help: "Numbers of writing tasks.")
  var tasks: [Int] = [1, 64, 1_024]

  @Option(help: "Numbers of threads that write with the blocking call.")
  var threads: [Int] = [1]

  @Option(help: "Rounds; each measures every side once.")
  var rounds = 5

  @Option(help: "Milliseconds that each side runs in a round.")
  var milliseconds = 1_000

  @Option(
    help: """
      Where to make a folder, commit, for the data directories; must be on the disk to measure. \
      The folder is removed at the end.
      """)
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard rounds > 0, milliseconds > 0, (tasks + threads).allSatisfy({ $0 > 0 }), !tasks.isEmpty
    else {
      throw ValidationError("rounds, milliseconds, tasks and threads must be positive")
    }
  }

  func run() async throws {
    var plain = Sample(name: "plain loop, 256 B")
    let writers =
      threads.map(CommitWriters.threads) + tasks.map(CommitWriters.tasks)
      + tasks.map(CommitWriters.tasksOnLogThread)
    var sides = (["plain loop with the catalog"] + writers.map(\.description)).map(Sample.init)
    try await measure(&plain, writers, &sides)
    try report(plain: plain, sides: sides)
  }

  private func measure(
    _ plain: inout Sample, _ writers: [CommitWriters], _ sides: inout [Sample]
  ) async throws {
    let folder = try WorkFolder(at: directory + "/commit", of: "aionbench")
    defer { folder.remove() }
    let duration = Duration.milliseconds(milliseconds)
    let loop = PlainLoop(path: folder.path + "/plain")
    for round in 1...rounds {
      StandardError.print("round \(round) of \(rounds)")
      plain.add(try loop.run(for: duration))
      var writer = try CatalogOnlyWriter()
      sides[0].add(try loop.run(for: duration) { try writer.next() })
      for (side, writers) in zip(1..., writers) {
        sides[side].add(try await writesPerSecond(writers, in: folder, for: duration))
      }
    }
  }

  private func writesPerSecond(
    _ writers: CommitWriters, in folder: WorkFolder, for duration: Duration
  ) async throws -> Double {
    let path = folder.path + "/plane"
    defer { try? FileManager.default.removeItem(atPath: path) }
    let plane = try await DurableControlPlane.open(at: path)
    let shards = try await CommitWorkload.prepare(plane, writers: writers.count)
    let clock = ContinuousClock()
    let start = clock.now
    let total = try await writers.write(to: shards, of: plane) { _ in clock.now < start + duration }
    let elapsed = clock.now - start
    await plane.close()
    return Double(total) / elapsed.seconds
  }

  private func report(plain: Sample, sides: [Sample]) throws {
    if json {
      StandardOutput.print(try ["commit": [plain] + sides].jsonText())
      return
    }
    var table = Table(header: ["durable writes/s", "median", "lowest", "highest", "× plain loop"])
    for sample in [plain] + sides {
      table.add([
        sample.name + (sample.isNoisy ? " (noisy)" : ""), grouped(sample.median),
        grouped(sample.lowest), grouped(sample.highest),
        String(format: "%.2f", sample.median / plain.median),
      ])
    }
    StandardOutput.print(table.text)
  }
}
