import AionCatalog
import AionCluster
import AionModel
import AionRPC
import AionServer
import ClusterRig
import ServerSupport
import TestSupport
import Testing

@Suite("Raising the feature level", .serialized, .timeLimit(.minutes(5)))
struct RaisingTests {
  @Test("A group that is founded empty goes to the newest level", .processGroup, arguments: [1, 3])
  func founding(founders: Int) async throws {
    try await ClusterRig.run(founders: founders) { rig in
      _ = try await rig.leader()
      let group = RemoteControlPlane(rig.client)
      try await keepLooking(for: "the newest feature level") {
        try await group.status().featureLevel == .newest
      }
      await group.close()
    }
  }

  @Test("A founder raises the level if it takes over from a leader that has not")
  func takingOver() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let asked = CountedLines(with: "the leader has not raised the feature level", from: .debug)
    let founders = zip(members.names, try members.addresses()).map {
      FoundingMember(name: $0, address: $1)
    }
    var servers: [MemberServer] = []
    for founder in founders {
      servers.append(
        try await members.start(
          founder.name, at: founder.address, .founding(founders), logger: asked.logger
        ) {
          // So `c` hardly ever leads first, and no leader before it raises the level.
          if $0.name == "c" { $0.electionTicks = 100_000 } else { $0.upgrade = .manual }
        })
    }
    let heir = servers[2].member
    try await keepLooking(for: "a look of c at its leader") {
      asked.count > 0 || heir.status().role == .leader
    }
    try await keepLooking(for: "the newest feature level") {
      for server in servers.dropLast() {
        try? await server.member.transferLeadership(to: heir.identity.replica)
      }
      return heir.snapshot().featureLevel == .newest
    }
    await members.close(servers)
  }

  @Test("An existing directory keeps its level, unless upgrade is automatic")
  func existing() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let address = try members.addresses()[0]
    await (try await members.start("a", at: address) { $0.upgrade = .manual }).close()
    let again = try await members.start("a", at: address)
    try await again.member.upsertNode(NodeDescriptor(id: "n", rpcEndpoint: "n:1"))
    #expect(again.member.snapshot().featureLevel == .first)
    await again.close()
    let automatic = try await members.start("a", at: address) { $0.upgrade = .automatic }
    try await keepLooking(for: "the newest feature level") {
      automatic.member.snapshot().featureLevel == .newest
    }
    await automatic.close()
  }

  @Test(
    "aionctl says who is not ready, raises the level, and then removes a single shard",
    .processGroup)
  func raising() async throws {
    try await ClusterRig.run(founders: 3, settings: ["AIOND_UPGRADE": "manual"]) { rig in
      let leader = try await rig.leader()
      func run(_ words: String...) async throws -> Ended {
        try await Ended("aionctl", words + rig.clientOptions)
      }
      _ = try await run("databases", "create", "shop")
      for node in ["a", "b"] { _ = try await run("nodes", "add", node, "\(node):1") }
      _ = try await run("shards", "place", "2/7/0", "a:leader", "b:follower")
      let early = try await run("shards", "remove", "2/7/0")
      #expect(
        early.status == 1 && early.errors.contains(/aionctl -s \S+ upgrade/), "\(early.errors)")
      let down = try #require(rig.numbers.first { $0 != leader })
      try rig.kill(down)
      try await rig.wait("the leader misses it") { pages in
        pages[leader]?.members.contains { $0.isActive == false } == true
      }
      // It counts as down once the leader has not heard of it for two election timeouts.
      let shown = try await keepLooking(for: "an upgrade that waits for a member") {
        let shown = try await run("upgrade").output
        return shown.contains("waits") ? shown : nil
      }
      #expect(shown.contains("n\(down)"), "\(shown)")
      let refused = try await run("upgrade", "--apply")
      #expect(refused.status == 1 && refused.errors.contains("(n\(down))"), "\(refused.errors)")
      try rig.start(down)
      try await rig.wait("everyone is ready") { pages in
        pages.count == 3 && pages.values.allSatisfy(\.isReady)
      }
      let raised = try await run("upgrade", "--apply")
      #expect(raised.status == 0 && raised.output.contains("in use"), "\(raised.errors)")
      let removed = try await run("shards", "remove", "2/7/0")
      #expect(removed.status == 0, "\(removed.errors)")
      #expect(try await !run("shards", "list", "2").output.contains("shard-0"))
    }
  }
}
