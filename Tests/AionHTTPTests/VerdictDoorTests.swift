import AionCatalog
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
}
