import AionModel
import AionRPC
import ClusterRig
import ServerSupport
import TestSupport
import Testing

/// Passes at an interval would come an hour later.
@Suite("What has the leader maintain shards at once", .serialized, .timeLimit(.minutes(5)))
struct MaintenanceWakeTests {
  private let settings = [
    "AIONDB_SHARDING_ENABLED": "true", "AIOND_MAINTENANCE_INTERVAL": "1h",
    "AIOND_NODES_MINIMUM_TTL": "400ms",
  ]
  private let key = ShardKey(database: 1, relation: 1, shard: 0)

  private func place(on nodes: [NodeID], by plane: RemoteControlPlane) async throws {
    let placements = nodes.enumerated().map { place, node in
      ShardPlacement(shard: 0, node: node, role: place == 0 ? .leader : .follower)
    }
    try await plane.upsertShard(ShardDescriptor(key: key, placements: placements))
  }

  @Test(
    "A node that falls silent: another one leads its shard; only leaders make passes", .processGroup
  )
  func silence() async throws {
    try await ClusterRig.run(founders: 3, settings: settings) { rig in
      let plane = rig.client()
      let first = try await plane.agent("a", .milliseconds(400))
      let second = try await plane.agent("b", .hour)
      try await place(on: ["a", "b", "c"], by: plane)
      // On a busy machine its time may have been over before the shard was there.
      try await first.report()
      await first.stop(.silence)
      let led = try await plane.until(key) { $0?.leader?.node != "a" }
      #expect(led?.leader?.node == "b")
      for number in rig.numbers {
        let passes = try await rig.answeredMetric("aion_maintenance_passes_total", of: number)
        let elections = try await rig.answeredMetric("aion_raft_elections_won_total", of: number)
        #expect(passes == 0 || elections ?? 0 > 0, "n\(number) has never led")
      }
      await second.stop(.silence)
      await plane.close()
    }
  }

  @Test("A node that registers: it takes the place of one that is down")
  func registration() async throws {
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      let plane = rig.client()
      var agents: [NodeAgent] = []
      for node in ["a", "b"] as [NodeID] {
        agents.append(try await plane.agent(node, .hour))
      }
      try await plane.upsertNode(NodeDescriptor(id: "c", rpcEndpoint: "c:1"))
      try await place(on: ["a", "b", "c"], by: plane)
      // There is no other node yet.
      try await plane.markNode("c", live: false)
      agents.append(try await plane.agent("d", .hour))
      let mended = try await plane.until(key) { $0?.placement(on: "d") != nil }
      #expect(mended?.placement(on: "d")?.role == .learner)
      for agent in agents { await agent.stop(.silence) }
      await plane.close()
    }
  }
}
