import AionCluster
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import StoreRig
import TestSupport
import Testing

/// `RunbookTests` follows the advice to force and to restore.
@Suite("Following an advice costs no data", .serialized, .timeLimit(.minutes(10)))
struct AdviceTests {
  private func moveAside(_ path: String) throws {
    try FileManager.default.moveItem(atPath: path, toPath: path + ".old")
  }

  private func roles(of server: MemberServer) async throws -> [String] {
    try await server.untilReady()
    return server.member.snapshot().roles().map(\.name)
  }

  @Test("A lone member that was to grow by a longer list keeps its catalog, and is joined")
  func longerList() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let list = zip(members.names, try members.addresses()).map(FoundingMember.init)
    let join = "--join \(list[0].address)"
    var old = try await members.start("a", at: list[0].address, .founding([list[0]]))
    try await old.member.upsertRole(ClusterRoleDescriptor(name: "ada"))
    var new = try await members.start("b", at: list[1].address, .founding(list))
    try await keepLooking(for: "the advice") {
      try await Ended("aionctl", ["status", "-s", "\(list[1].address)"]).output
        .contains("move the directory of b aside, and start it with \(join)")
    }
    await members.close([old, new])
    let refusal = await #expect(throws: ServerFault.self) {
      try await members.start("a", at: list[0].address, .founding(list))
    }
    #expect(refusal?.description.contains(join) == true)
    old = try await members.start("a", at: list[0].address)
    try moveAside("\(members.folder)/b")
    new = try await members.join("b", at: list[1].address, [old])
    #expect(try await roles(of: new) == ["ada"])
    await members.close([old, new])
  }

  @Test("A member that was removed, or lost its directory, joins anew", arguments: [false, true])
  func replaced(isWiped: Bool) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    var group = try await members.found()
    let list = zip(members.names, group.map(\.address)).map(FoundingMember.init)
    var third = group.removeLast()
    let client = group.client
    try await client.upsertRole(ClusterRoleDescriptor(name: "ada"))
    if isWiped {
      await third.close()
      try FileManager.default.removeItem(atPath: "\(members.folder)/c")
      third = try await members.start("c", at: list[2].address, .founding(list))
    } else {
      try await keepLooking(for: "the removal") {
        _ = try? await client.manage(.remove(3))
        return try await client.status().members.count == 2
      }
    }
    let fault = await #expect(throws: ServerFault.self) { try await third.untilFailed() }
    #expect(fault?.description.contains("directory aside") == true)
    try await third.leave(group: client)
    try moveAside("\(members.folder)/c")
    third = try await members.join("c", at: list[2].address, group)
    #expect(try await roles(of: third) == ["ada"])
    await client.close()
    await members.close(group + [third])
  }

  @Test(
    "A node whose files or directory are moved aside has the rows again", .processGroup,
    arguments: [["/aion-disk"], ["/aion-disk", "/aion-inventory"], [""]])
  func node(files: [String]) async throws {
    try await Shop.run { shop in
      try await shop.store.kill("n2")
      for file in files { try moveAside("\(shop.rig.folder)/store-n2\(file)") }
      try await shop.store.restart("n2")
      try await shop.store.waitUntilWhole()
      try await shop.store.plane.insist(on: .leader("n2"), of: shop.store.shards[0].key)
      #expect(try await shop.row() == "v")
    }
  }
}
