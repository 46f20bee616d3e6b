import AionCluster
import AionOutput
import AionRPC
import ClusterRig
import Foundation

/// One `aiond` with many keys, and a client. Each call returns the time that it has taken.
final class FilledServer: Sendable {
  private let keys: Int
  private let rig: ClusterRig
  private let client: RemoteControlPlane
  private let clock = ContinuousClock()

  var title: String { "\(grouped(Double(keys))) keys" }

  init(of keys: Int, in folder: String) throws {
    self.keys = keys
    rig = try ClusterRig(
      program: ProgramPath.find("aiond") ?? "aiond", folder: folder, founders: 1,
      timeout: .seconds(600))
    RigInterruption.close(rig)
    try rig.startAll()
    client = rig.benchmarkClient(0).within(.seconds(600))
  }

  func close() { rig.close() }

  func fill() async throws {
    _ = try await rig.leader()
    try await client.waitForNewestLevel()
    try await client.setMetadataRoom(Limits.largestMetadataRoom)
    try await JobQueue(on: client, length: keys).fill()
    // The background work of the loading would slow the first measurements of both servers.
    try await client.manage(.compact)
  }

  /// Keys all over the keyspace, and a hundred from its end at least.
  private func key(_ number: Int) -> Int { number * 7_919_003 % max(1, keys - 100) }

  func put(_ number: Int) async throws -> Duration {
    try await clock.measure {
      try await client.put(JobQueue.value, at: key(number), in: JobQueue.jobs)
    }
  }

  func page(_ number: Int) async throws -> Duration {
    try await clock.measure {
      let page = try await client.list(JobQueue.jobs, after: key(number) - 1, limit: 100)
      guard page.count == 100 else { throw BenchmarkFailure("a page has \(page.count) entries") }
    }
  }

  func count(_ number: Int) async throws -> Duration {
    try await clock.measure {
      let count = try await client.count(JobQueue.jobs, before: key(number))
      guard count == key(number) else { throw BenchmarkFailure("the count \(count) is wrong") }
    }
  }

  func restart() async throws -> Duration {
    try rig.kill(1)
    return try await clock.measure {
      try rig.start(1)
      _ = try await rig.leader(lookingEach: .milliseconds(20))
      _ = try await put(0)
    }
  }

  /// The resident bytes.
  func memory() async throws -> Double {
    guard let bytes = await rig.metric("process_resident_memory_bytes", of: 1) else {
      throw BenchmarkFailure("aiond does not tell its memory")
    }
    return bytes
  }

  func backup() async throws -> Duration {
    let file = rig.folder + "/backup"
    defer { try? FileManager.default.removeItem(atPath: file) }
    return try clock.measure {
      _ = try ChildProcess.output(
        of: ProgramPath.find("aionctl") ?? "aionctl",
        ["snapshot", "save", file, "--only-flags"] + rig.clientOptions)
    }
  }

  func pauseForSnapshot() async throws -> Duration {
    try await longestWrite(of: put) { try await client.manage(.compact) }
  }

  /// - Returns: The time until the new member has all keys, and the longest write meanwhile.
  func addMember() async throws -> (time: Duration, pause: Duration) {
    let (start, index) = (clock.now, try await client.status().applied)
    // Starting a process blocks a thread that the writer may need.
    let number = try rig.grow()
    let address = rig.addresses[number - 1]
    let pause = try await longestWrite(of: put) {
      while (try? await client.within(.seconds(1)).status(at: address).applied) ?? .zero < index {
        try await Task.sleep(for: .milliseconds(50))
      }
    }
    return (clock.now - start, pause)
  }
}
