import AionLeadership
import AionModel
import AionRPC
import AionServer
import ServerSupport
import TestSupport
import Testing

@Suite("A request that waits at a follower for a frozen leader", .timeLimit(.minutes(5)))
struct FrozenLeaderTests {
  @Test("It moves on when another member leads", arguments: ["relayed", "of the own client"])
  func movesOn(kind: String) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let servers = try await members.found { $0.electionTicks = 50 }
    for server in servers { try await server.untilReady() }
    let leader = try await servers.leader()
    let follower = try #require(servers.first { $0 !== leader })
    let arrival = Latch<Void>()
    leader.answerHosts { _ async throws(ClusterError) in
      arrival.open(())
      await Latch<Void>().wait()
      throw .cancelled
    }
    var configuration = RemoteConfiguration(addresses: [follower.address], name: "n", seed: 1)
    configuration.isRelayed = true
    let plane = kind == "relayed" ? RemoteControlPlane(configuration) : follower.client
    let heartbeat = Heartbeat(
      node: "n", rpcEndpoint: "n:1", agent: 1, timeToLive: try #require(TimeToLive(.seconds(4))))
    var request = HostRequest(heartbeat, disk: 1, leadership: .granted)
    // Such a request has no limit for one attempt.
    request.waits = true
    let end = Latch<Void>()
    let asking = Task { [request] in
      defer { for latch in [end, arrival] { latch.open(()) } }
      return try await plane.within(.hour).askLeader(request)
    }
    await arrival.wait()
    // On a slow disk a transfer may fail, or the frozen member may be elected again.
    try await keepLooking(for: "the answer") {
      try? await leader.member.transferLeadership(to: follower.member.identity.replica)
      return end.value != nil
    }
    #expect(try await asking.value.heartbeat.standing == .live(for: .seconds(4)))
    await plane.close()
    await members.close(servers)
  }
}
