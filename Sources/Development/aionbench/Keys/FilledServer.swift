import AionCluster
import AionRPC
import ClusterRig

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

  /// Writes keys all over the keyspace.
  private func put(_ number: Int) async throws -> Duration {
    try await clock.measure {
      try await client.put(JobQueue.value, at: number * 7_919_003 % keys, in: JobQueue.jobs)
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
