import AionPlane
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("The verdict of a running group", .serialized, .timeLimit(.minutes(10)))
struct VerdictDoorTests {
  @Test("The leader learns the zones of the members, and a follower passes on its answer")
  func zones() async throws {
    try await withWebGroup(of: 3, { $0.zone = $0.name == "c" ? "east" : "west" }) { servers, _ in
      try await servers[0].fillShop()
      for node in ["n1", "n2", "n3"] {
        try await servers[0].aionctl("nodes set \(node) zone=\(node)")
      }
      let web = try WebClient(servers[1])
      try await keepLooking(for: "the zones of all members") {
        try await web.ok("GET /v1/problems")["membersCanLose"] == "member"
      }
      #expect(try await web.ok("GET /v1/problems")["canLose"] == "node")
      #expect(try await servers[0].metric(#"aion_members_can_lose{loss="member"}"#) == 1)
      #expect(try await servers[1].aionctl("status").contains("zone west has 2 of 3"))
    }
  }

  @Test(
    "At a terminal and in a pipe, a healthy group without shards has a verdict", .needs("script"))
  func healthy() async throws {
    try await withWebGroup { servers, _ in
      let line = "\(try #require(Program.find("aionctl"))) status -s \(servers[0].address)"
      try await keepLooking(for: "the verdict") {
        try await Program.run("script", ["-qec", "stty cols 120; " + line, "/dev/null"]).output
          .contains("All is well")
      }
      #expect(try await servers[0].aionctl("status").contains("All is well"))
    }
  }

  @Test("Without a leader, status has a verdict")
  func leaderless() async throws {
    try await withWebGroup(of: 3) { servers, _ in
      for server in [servers[1], servers[0]] { await server.close() }
      try await keepLooking(for: "the loss of the leader") {
        servers[2].member.status().leader == nil
      }
      let text = try await servers[2].aionctl("status --check", exiting: 4)
      #expect(text.contains("\nSomething needs you now\nthe control plane takes no writes"))
      #expect(try await servers[2].aionctl("status --json").contains(#""verdict":"critical""#))
    }
  }

  @Test(
    "An emptied member is critical, and gives no backup", arguments: [false, true], [false, true])
  func emptied(keepsItsIdentity: Bool, hostRestarts: Bool) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let address = try members.addresses()[0]
    func start(in folder: String) async throws -> MemberServer {
      let founders = [FoundingMember(name: "a", address: address)]
      let server = try await members.start(
        "a", at: address, keepsItsIdentity ? .founding(founders) : .alone
      ) {
        $0.directory = "\(members.folder)/\(folder)"
      }
      try await server.untilReady()
      return server
    }
    let old = try await start(in: "old")
    var settings = try members.hostConfiguration("n1")
    settings.timeToLive = .seconds(10)
    let host = try await ShardHost.start(settings, engine: SharedLog(), on: [old].client)
    for words in ["databases create shop", "tables create shop.orders --leadership granted"] {
      try await old.aionctl(words)
    }
    try await keepLooking(for: "the lease") {
      old.member.snapshot().shards().contains { shard in
        host.holdsLease(of: shard.key, epoch: shard.leader?.leaseEpoch ?? .zero)
      }
    }
    await old.close()
    if hostRestarts { await host.stop(within: .zero) }
    let new = try await start(in: "new")
    try await keepLooking(for: "the verdict") { () -> Bool in
      if hostRestarts {
        _ = try? await ShardHost.start(settings, engine: SharedLog(), on: new.client)
      }
      return try await new.client.askLeader(ShardHealthRequest()).health.verdict == .critical
    }
    #expect(try await new.aionctl("status --check", exiting: 3).contains("aiond restore"))
    try await new.aionctl("snapshot save \(members.folder)/backup", exiting: 1)
    #expect(!FileManager.default.fileExists(atPath: "\(members.folder)/backup"))
    try await new.aionctl("metadata put key value")
    let save = "snapshot save \(members.folder)/backup"
    try await new.aionctl(save + " --confirmed", exiting: 1)
    #expect(try await new.aionctl(save, exiting: 3).contains("warning: nodes have copies"))
    #expect(try await new.aionctl(save, exiting: 1).contains("name a new file"))
    await host.stop(within: .zero)
    await new.close()
  }
}
