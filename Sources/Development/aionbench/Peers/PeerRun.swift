import AionCluster
import AionOutput
import ArgumentParser

/// This project's side of `aionbench peers`. Like the others it runs in its own process, with the
/// same operations and output as `tools/lib/peers/main.c`.
struct PeerRun: AsyncParsableCommand {
  enum Operation: String, ExpressibleByArgument { case write, fill, open }
  enum Call: String, ExpressibleByArgument { case tasks, threads, executor }

  static let configuration = CommandConfiguration(
    commandName: "peer", abstract: "Run one side of `aionbench peers`.", shouldDisplay: false)

  @Argument(help: "The kind of callers.") var call: Call
  @Argument var operation: Operation
  @Argument(
    help: "The file with the records. Only their number is read; the same ones are made here.")
  var records: String
  @Argument(help: "The data directory's parent.") var directory: String
  @Argument var writers = 1
  @Argument var milliseconds = 1_000

  func run() async throws {
    let path = directory + "/plane"
    switch operation {
    case .write: StandardOutput.print("\(try await write(at: path))")
    case .fill:
      try await RecoverWorkload.fill(path, shards: PeerRecords.count(in: records), entries: 0)
    case .open: try await open(path)
    }
  }

  private func write(at path: String) async throws -> Double {
    let writers: CommitWriters =
      switch call {
      case .tasks: .tasks(writers)
      case .threads: .threads(writers)
      case .executor: .tasksOnLogThread(writers)
      }
    let plane = try await DurableControlPlane.open(at: path)
    let shards = try await CommitWorkload.prepare(plane, writers: writers.count)
    let clock = ContinuousClock()
    let start = clock.now
    let end = start + .milliseconds(milliseconds)
    let total = try await writers.write(to: shards, of: plane) { _ in clock.now < end }
    let elapsed = clock.now - start
    await plane.close()
    return Double(total) / elapsed.seconds
  }

  private func open(_ path: String) async throws {
    let clock = ContinuousClock()
    let start = clock.now
    let plane = try await DurableControlPlane.open(at: path)
    guard plane.snapshot().shard(RecoverWorkload.shard(0, leader: 0).key) != nil else {
      throw BenchmarkFailure("the first shard is not there")
    }
    let read = clock.now - start
    var count = 0
    for shard in plane.snapshot().shards() where !shard.placements.isEmpty { count += 1 }
    let all = clock.now - start
    guard try count == PeerRecords.count(in: records) else {
      throw BenchmarkFailure("\(count) shards are there")
    }
    let resident = try MemoryUse.resident()
    StandardOutput.print("\(read.seconds) \(all.seconds) \(resident.bytes >> 10)")
    await plane.close()
  }
}
