import AionRPC
import ClusterRig

extension ClusterRig {
  /// Three `aiond` that have a leader and the newest feature level. The caller closes the rig.
  static func readyGroup(in folder: String) async throws -> ClusterRig {
    let rig = try ClusterRig(
      program: ProgramPath.find("aiond") ?? "aiond", folder: folder, founders: 3)
    RigInterruption.close(rig)
    try rig.startAll()
    _ = try await rig.leader()
    let client = rig.benchmarkClient(0)
    try await client.waitForNewestLevel()
    await client.close()
    return rig
  }

  /// The shipped client with its default settings.
  func benchmarkClient(_ number: Int, of member: Int? = nil) -> RemoteControlPlane {
    var configuration = RemoteConfiguration(
      addresses: member.map { [addresses[$0 - 1]] } ?? addresses, name: "bench-\(number)",
      seed: UInt64(number))
    configuration.security = security
    return RemoteControlPlane(configuration)
  }
}

extension RemoteControlPlane {
  func waitForNewestLevel() async throws {
    while try await status().featureLevel < .newest {
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
