import AionCluster
import AionOutput
import AionRPC
import ArgumentParser
import ClusterRig
import Foundation

struct CacheBenchmark: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cache",
    abstract: "Time for a CachedControlPlane to load a large catalog from one aiond on loopback.")

  @Option(help: "Shards in the catalog, three voters each.")
  var shards = 1_000_000

  @Option(help: "Rounds; the median counts.")
  var rounds = 5

  @Option(help: "Where to make a folder, cache, for the data directories; removed at the end.")
  var directory = FileManager.default.currentDirectoryPath + "/.build/bench"

  @Flag(help: "Print one JSON object.")
  var json = false

  func validate() throws {
    guard shards > 0, rounds > 0 else { throw ValidationError("shards and rounds: above 0") }
  }

  func run() async throws {
    guard let program = ProgramPath.find("aiond") else {
      throw ValidationError("aiond is not built beside this program; use tools/aionbench")
    }
    let folder = try WorkFolder(at: directory + "/cache", of: "aionbench")
    defer { folder.remove() }
    let samples = [try await measureLoading(from: program, in: folder.path + "/aiond")]
    if json { return StandardOutput.print(try ["cache": samples].jsonText()) }
    StandardOutput.print(Table(of: samples, called: "\(shards) shards").text)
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
