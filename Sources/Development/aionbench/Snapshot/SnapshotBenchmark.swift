import AionCluster
import AionOutput
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation

/// Measures what a snapshot of a large catalog costs writers, and a client that loads it.
struct SnapshotBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot",
    abstract:
      "Time for a snapshot, latency of writes meanwhile, and time to load a client's cache.",
    discussion: """
      In each round, tasks write to an embedded control plane for a second, and then for as long \
      as a snapshot takes. Afterwards one aiond gets the same shards, and a CachedControlPlane \
      loads them over loopback.
      """)

  @Option(help: "Shards in the catalog, three voters each.")
  var shards = 1_000_000

  @Option(help: "Tasks that write.")
  var writers = 64

  @Option(help: "Rounds; the median counts.")
  var rounds = 5

  @Option(help: "Where to make a folder, snapshot, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard writers > 0, shards >= writers, rounds > 0 else {
      throw ValidationError("there must be a round, a writer, and a shard for each writer")
    }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/aionbench")
    }
    let folder = try WorkFolder(at: directory + "/snapshot", of: "aionbench")
    defer { folder.remove() }
    var samples = try await measureWriting(at: folder.path + "/plane")
    samples.append(try await measureLoading(from: program, in: folder.path + "/aiond"))
    if json { return StandardOutput.print(try ["snapshot": samples].jsonText()) }
    StandardOutput.print(Table(of: samples, called: "\(shards) shards, \(writers) writers").text)
  }

  private func measureWriting(at path: String) async throws -> [Sample] {
    StandardError.print("writing \(shards) shards")
    let plane = try await DurableControlPlane.open(at: path)
    try await RecoverWorkload.add(shards, to: plane)
    var samples = [
      "snapshot, ms", "writes/s before", "writes/s meanwhile", "p99 before, µs",
      "p99 meanwhile, µs", "p99 meanwhile, % of before",
    ].map(Sample.init)
    let writers = TimedWriters(plane: plane, count: writers, shards: shards)
    for round in 1...rounds {
      StandardError.print("snapshot \(round) of \(rounds)")
      let before = try await writers.write { try await Task.sleep(for: .seconds(1)) }.figures
      // The rest of a compaction, such as the spare snapshot, is not measured.
      let older = plane.status().snapshotIndex
      async let compaction = plane.compact()
      let (during, time) = try await writers.write {
        while case let status = plane.status(), status.snapshotIndex == older,
          status.snapshotFailure == nil
        {
          try await Task.sleep(for: .milliseconds(2))
        }
      }
      _ = try await compaction
      let figures = [
        time.seconds * 1_000, before.perSecond, during.perSecond, before.percentile99 * 1_000,
        during.percentile99 * 1_000, 100 * during.percentile99 / before.percentile99,
      ]
      for (place, figure) in figures.enumerated() { samples[place].add(figure) }
    }
    await plane.close()
    return samples
  }

  private func measureLoading(from program: String, in folder: String) async throws -> Sample {
    let rig = try ClusterRig(program: program, folder: folder, founders: 1)
    RigInterruption.close(rig)
    defer { rig.close() }
    try rig.startAll()
    StandardError.print("sending \(shards) shards to aiond")
    let remote = RemoteControlPlane(rig.client)
    try await RecoverWorkload.add(shards, to: remote)
    var loading = Sample(name: "loading a client's cache, ms")
    for round in 1...rounds {
      StandardError.print("cache \(round) of \(rounds)")
      let start = ContinuousClock.now
      let cache = try await CachedControlPlane.start(remote)
      loading.add((ContinuousClock.now - start).seconds * 1_000)
      cache.close()
      guard cache.snapshot().shardCount == shards else {
        throw BenchmarkFailure("the cache has \(cache.snapshot().shardCount) of \(shards) shards")
      }
    }
    await remote.close()
    return loading
  }
}
