import AionCluster
import AionModel
import AionRPC
import AionRaft
import AionServer
import Foundation
import ServerSupport
import Testing

@Suite("A founder that has lost its directory", .serialized, .timeLimit(.minutes(5)))
final class LostFounderTests {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }

  deinit { members.remove() }

  /// Starts the first founder as if nothing had happened, in an empty directory.
  ///
  /// - Returns: What it ends with.
  private func begin(_ founders: [FoundingMember]) async throws -> ServerFault? {
    try FileManager.default.removeItem(atPath: "\(members.folder)/\(founders[0].name)")
    let again = try await members.start(
      founders[0].name, at: founders[0].address, .founding(founders))
    let fault = await #expect(throws: ServerFault.self) { try await again.untilFailed() }
    await again.close()
    return fault
  }

  private func founders(_ servers: [MemberServer]) -> [FoundingMember] {
    zip(members.names, servers).map { FoundingMember(name: $0, address: $1.address) }
  }

  @Test("That was removed, it is told so by a founder that is left, and ends with 76")
  func removed() async throws {
    let servers = try await members.found()
    _ = try await servers.leader()
    let founders = founders(servers)
    let others = Array(servers.dropFirst())
    let plane = others.client
    try await servers[0].leave(group: plane)
    let fault = try await begin(founders)
    #expect(fault?.exitCode == 76)
    #expect(fault?.description.contains("aiond join") == true)
    await plane.close()
    await members.close(others)
  }

  @Test("Whose co-founders were all replaced, it is told so by those that took their places")
  func strangersTellIt() async throws {
    let servers = try await members.found()
    _ = try await servers.leader()
    let founders = founders(servers)
    var group = servers
    let plane = servers.client
    for (name, address) in zip(["d", "e"] as [NodeID], try members.addresses()) {
      group.append(try await members.join(name, at: address, group))
      try await group.remove(at: 1).leave(group: plane)
    }
    let voters = try await group.leader().member.status().membership.voters
    #expect(voters == [1, 4, 5])
    await servers[0].close()
    let fault = try await begin(founders)
    #expect(fault?.exitCode == 76)
    await plane.close()
    await members.close(Array(group.dropFirst()))
  }

  @Test("That was removed after its co-founders, it is told so by one that has the address of one")
  func successorTellsIt() async throws {
    let servers = try await members.found()
    _ = try await servers.leader()
    let founders = founders(servers)
    var group = servers
    let plane = servers.client
    group.append(try await members.join("d", at: try members.addresses()[0], group))
    try await group.remove(at: 1).leave(group: plane)
    group.append(try await members.join("e", at: founders[1].address, group))
    for _ in 0..<2 { try await group.remove(at: 0).leave(group: plane) }
    let voters = try await group.leader().member.status().membership.voters
    #expect(voters == [4, 5])
    let fault = try await begin(founders)
    #expect(fault?.exitCode == 76)
    await plane.close()
    await members.close(group)
  }
}
