import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

/// `/dev/full` and `/proc` are Linux's.
@Suite(
  "A server whose log cannot be written",
  .enabled(if: FileManager.default.fileExists(atPath: "/dev/full")), .timeLimit(.minutes(5)))
struct LostLogTests {
  @Test("It starts, serves, and ends as it should", arguments: LostStream.allCases)
  func serves(log: LostStream) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let address = Address(host: "127.0.0.1", port: try FreePorts.take(1)[0])
    let server = try StartedProgram(
      "/bin/sh",
      [
        "-c", #"exec "$0" "$@""# + (log == .closed ? " 2>&-" : ""),
        try #require(Program.find("aiond")), "--data", folder, "--listen", "\(address)",
        "--http", "",
      ]
    ) { $0.standardError = try log.open() ?? FileHandle.nullDevice }
    var configuration = RemoteConfiguration(addresses: [address], name: "test", seed: 1)
    configuration.timeout = .seconds(3_600)
    let plane = RemoteControlPlane(configuration)
    _ = try await plane.createDatabase(CreateDatabaseRequest(name: "first", owner: "anna"))
    if log == .closed {
      // No file of data has taken the number, to which lines are written.
      let taken = try FileManager.default.destinationOfSymbolicLink(
        atPath: "/proc/\(server.id)/fd/2")
      #expect(taken == "/dev/null")
    }
    // It reads its certificates again, and logs that.
    server.signal(SIGHUP)
    _ = try await plane.createDatabase(CreateDatabaseRequest(name: "second", owner: "anna"))
    await plane.close()
    server.signal(SIGTERM)
    #expect(try await server.end().exitCode == 0)
  }
}
