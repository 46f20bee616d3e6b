import AionCluster
import AionOutput
import ArgumentParser
import Foundation

/// Measures the time and memory for opening a directory, by its contents.
struct RecoverBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recover",
    abstract: "Time to open, back up and close a directory with a large snapshot and a long log.")

  @Option(help: "Shards in the snapshot, three voters each.")
  var shards = 1_000_000

  @Option(help: "Log entries after the snapshot.")
  var entries = 100_000

  @Option(help: "How often the directory is opened.")
  var rounds = 5

  @Option(help: "Where to make a folder, recover, for the data directory; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench-recover"

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard shards >= 0, entries >= 0, rounds > 0 else {
      throw ValidationError("shards and entries must not be negative, rounds must be positive")
    }
  }

  func run() async throws { try report(try await measure()) }

  private func measure() async throws -> KeyValuePairs<String, Sample> {
    let folder = try WorkFolder(at: directory + "/recover", of: "aionbench")
    defer { folder.remove() }
    let clock = ContinuousClock()
    var opening = Sample(name: "open, seconds")
    var saving = Sample(name: "backup, seconds")
    var closing = Sample(name: "close, seconds")
    for round in 1...rounds {
      note("round \(round) of \(rounds)")
      // The close of the round before has left a snapshot.
      let path = folder.path + "/plane-\(round)"
      try await RecoverWorkload.fill(path, shards: shards, entries: entries, note: note)
      let start = clock.now
      let plane = try await DurableControlPlane.open(
        at: path, configuration: RecoverWorkload.configuration)
      opening.add((clock.now - start).seconds)
      guard plane.snapshot().shardCount == shards else {
        throw ValidationError("\(plane.snapshot().shardCount) of \(shards) shards were recovered")
      }
      saving.add(try await clock.measure { try await plane.backup(to: path + ".backup") }.seconds)
      closing.add(await clock.measure { await plane.close() }.seconds)
    }
    return ["recover": opening, "backup": saving, "close": closing]
  }

  private func note(_ text: String) {
    StandardError.print(text)
  }

  private func report(_ samples: KeyValuePairs<String, Sample>) throws {
    let peak = MemoryUse.peakResident()
    if json {
      StandardOutput.print(
        try Dictionary(uniqueKeysWithValues: samples.map { ($0, $1) }).jsonText())
      return
    }
    var table = Table(header: [
      "\(shards) shards, \(entries) entries", "median", "lowest", "highest",
    ])
    for (_, sample) in samples {
      table.add(
        [sample.name + (sample.isNoisy ? " (noisy)" : "")]
          + [sample.median, sample.lowest, sample.highest].map { String(format: "%.3f", $0) })
    }
    StandardOutput.print(table.text)
    StandardOutput.print("peak memory of this process, which also wrote them: \(peak)")
  }
}
