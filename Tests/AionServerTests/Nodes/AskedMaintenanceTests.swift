import AionModel
import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("Maintenance that a client asks for", .serialized, .timeLimit(.minutes(5)))
struct AskedMaintenanceTests {
  private let key = ShardKey(database: 1, relation: 7, shard: 0)

  /// Two of three nodes are being emptied; two others have nothing.
  private func prepare(_ plane: RemoteControlPlane) async throws {
    for node in ["a", "b", "c", "d", "e"] as [NodeID] {
      try await plane.upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(node):1"))
    }
    let placements = [("a", .leader), ("b", .follower), ("c", .follower)].map {
      (node: NodeID, role: ReplicaRole) in ShardPlacement(shard: 0, node: node, role: role)
    }
    try await plane.upsertShard(ShardDescriptor(key: key, placements: placements))
    for node in ["b", "c"] as [NodeID] { try await plane.markNode(node, draining: true) }
  }

  private func roles(_ plane: RemoteControlPlane) async throws -> [NodeID: ReplicaRole] {
    let shard = try await plane.shards(of: key.table).first
    return Dictionary(uniqueKeysWithValues: (shard?.placements ?? []).map { ($0.node, $0.role) })
  }

  @Test("A new replica begins as a learner, however often a pass is asked for; sharding may be off")
  func learnersFirst() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      let plane = rig.client()
      try await prepare(plane)
      let before = try await roles(plane)
      let planned = try await plane.maintain(1, isDryRun: true)
      #expect(planned.map(\.kind) == ["repair"] && planned.map(\.status) == ["planned"])
      #expect(try await roles(plane) == before, "a dry run changes nothing")
      let made = try await plane.maintain(1)
      #expect(made.map(\.plan) == planned.map(\.plan))
      #expect(made.allSatisfy { $0.status.hasPrefix("applied at epoch") }, "\(made)")
      _ = try await plane.maintain(1)
      let after = try await roles(plane)
      #expect(after.filter { before[$0.key] == nil }.values.allSatisfy { $0 == .learner })
      #expect(after.count == 4 && after["a"] == .leader, "\(after)")
      await plane.close()
    }
  }

  @Test("It goes by the server's policy, not by defaults of the client")
  func policy() async throws {
    let settings = ["AIONDB_SHARDING_MAX_LEARNERS_PER_SHARD": "0"]
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      let plane = rig.client()
      try await prepare(plane)
      #expect(try await plane.maintain(1).isEmpty, "it stages no learners, and repairs nothing")
      await #expect(throws: ClusterError.unknownDatabase(.id(9))) { try await plane.maintain(9) }
      await plane.close()
    }
  }

  @Test("Its changes have the client as their author, and the client's cause beside the planner's")
  func origin() async throws {
    let path = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    let (tokens, token) = (path + ".tokens", path + ".token")
    defer { for file in [tokens, token] { try? FileManager.default.removeItem(atPath: file) } }
    try "# ours\nadmin sesame name=ops\n".write(toFile: tokens, atomically: true, encoding: .utf8)
    try "sesame\n".write(toFile: token, atomically: true, encoding: .utf8)
    let options = ["--tokens", tokens, "--anonymous", "admin"]
    try await ClusterRig.run(founders: 1, options: options) { rig in
      let plane = rig.client()
      try await plane.bootstrapDefault(owner: "ada")
      try await prepare(plane)
      await plane.close()
      let access = ["-s", "\(rig.addresses[0])", "--token-file", token]
      let made = try await Ended(
        "aionctl", ["maintenance", "1", "--apply", "--because", "ticket 5"] + access)
      #expect(made.status == 0, "\(made)")
      let why = try await Ended("aionctl", ["shards", "why", "1/7/0"] + access)
      let last = why.output.split(separator: "\n").last ?? ""
      #expect(last.contains(#"admin, token "ops", from 127.0.0.1"#), "\(why)")
      #expect(last.contains("is being drained; requested: ticket 5"), "\(why)")
    }
  }

  @Test("The status and the metrics name a node that has voters and lacks a required attribute")
  func unfit() async throws {
    let settings = [
      "AIONDB_SHARDING_PLACEMENT_REQUIRED_ATTRIBUTES": "disk=ssd",
      "AIONDB_SHARDING_NODE_ATTRIBUTES": "a:disk=ssd,c:disk=ssd",
    ]
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      let plane = rig.client()
      try await prepare(plane)
      let unfit = try await plane.status().unfitNodes
      #expect(unfit == [ServiceStatus.UnfitNode(node: "b", voters: 1, missing: "disk=ssd")])
      await plane.close()
      let status = try await Ended("aionctl", ["status", "-s", "\(rig.addresses[0])"])
      #expect(status.output.contains("it lacks disk=ssd and has 1 voter;"), "\(status)")
      let metrics = try await rig.answeredPage("/metrics", of: 1).text
      #expect(metrics.contains(#"node_misplaced_voters{node="b",node_id="b"} 1"#))
    }
  }
}
