import AionCluster
import AionRPC
import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("Erasing the history of a group", .timeLimit(.minutes(5)))
struct ErasingTests {
  @Test("One call of a client leaves every member one snapshot, which has the deletion")
  func everyMember() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let servers = try await members.found()
    let client = try await servers.leader().client
    try await client.putMetadata([1], value: Array("secret".utf8))
    try await client.compact()
    let deletion = try await client.propose(.deleteMetadata([1])).index
    try await client.compact(erasingHistory: true)
    for name in members.names {
      let folder = "\(members.folder)/\(name)"
      let snapshots = try FileManager.default.contentsOfDirectory(atPath: folder + "/snapshots")
      #expect(snapshots.count == 1)
      let files = try snapshots + FileManager.default.contentsOfDirectory(atPath: folder + "/log")
      let oldest = try #require(files.compactMap { UInt64($0.prefix(20)) }.min())
      #expect(LogIndex(oldest) >= deletion)
    }
    await members.close(servers)
  }
}
