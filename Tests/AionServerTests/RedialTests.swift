import AionCluster
import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import Logging
import ServerSupport
import Testing

@Suite("Who was not there and is heard of", .timeLimit(.minutes(5)))
struct RedialTests {
  @Test("A replica that says hello is dialled at once, however long the pause would be yet")
  func met() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let members = zip(["a", "b"] as [NodeID], try FreePorts.take(2)).map { name, port in
      FoundingMember(name: name, address: Address(host: "127.0.0.1", port: port))
    }
    let lines = LoggedLines()
    let logger = Logger(label: "test") { label in
      LineLogHandler(label: label, logLevel: .info, format: .text) { lines.note($0) }
    }
    func start(_ member: FoundingMember) async throws -> MemberServer {
      var configuration = ServerConfiguration(
        directory: "\(folder)/\(member.name)", name: member.name, listen: member.address,
        beginning: .founding(members))
      configuration.tick = .milliseconds(20)
      configuration.limits.redialPauses = .hour ... .hour
      // A connection that ended because the machine is busy would not be made again.
      (configuration.limits.helloTime, configuration.limits.keepAlive) = (.hour, .hour)
      return try await MemberServer.start(onceFree: configuration, logger: logger)
    }
    let first = try await start(members[0])
    await lines.until("no connection to a member")
    let second = try await start(members[1])
    // Neither leads as long as one of the two does not reach the other.
    var remote = RemoteConfiguration(addresses: members.map(\.address), name: "test", seed: 1)
    remote.timeout = .hour
    let client = RemoteControlPlane(remote)
    #expect(try await client.databases().isEmpty)
    await client.close()
    await second.close()
    await first.close()
  }
}

/// Lines that a process has logged.
private final class LoggedLines: Sendable {
  private let lines: AsyncStream<String>
  private let noted: AsyncStream<String>.Continuation

  init() { (lines, noted) = AsyncStream.makeStream() }

  func note(_ line: String) { noted.yield(line) }

  /// Waits until one with this in it is there.
  func until(_ text: String) async { _ = await lines.first { $0.contains(text) } }
}
