import AionModel
import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("An operator sees and mends the problems of shards", .serialized, .timeLimit(.minutes(5)))
struct ShardProblemTests {
  private func run(
    _ words: String, on rig: ClusterRig, expecting status: Int32 = 0
  ) async throws -> Ended {
    let servers = rig.addresses.map(\.description).joined(separator: ",")
    let ended = try await Ended(
      "aionctl", words.split(separator: " ").map(String.init) + ["-s", servers, "--timeout", "60"])
    #expect(ended.status == status, "\(words): \(ended)")
    return ended
  }

  /// Four nodes without agents, and a shard on three of them.
  private func prepare(_ rig: ClusterRig) async throws {
    _ = try await run("databases create shop", on: rig)
    for node in ["a", "b", "c", "d"] { _ = try await run("nodes add \(node) \(node):1", on: rig) }
    let placed = try await run("shards place shop/1/0 a:leader b:follower c:follower", on: rig)
    #expect(placed.errors.isEmpty)
  }

  @Test("status, /status and the metrics count them; only --shards changes the exit code")
  func counts() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await prepare(rig)
      _ = try await run("status --check --shards", on: rig)
      let marked = try await run("nodes mark a down", on: rig)
      #expect(marked.errors.contains("distributed.sharding.enabled is off, so nothing will move"))
      #expect(try await run("nodes", on: rig).errors == marked.errors)
      let status = try await run("status --check", on: rig)
      let counts = "1 shard: 1 without a leader, 0 without a quorum, 1 under-replicated"
      #expect(status.output.contains(counts), "\(status)")
      let json = try await run("status --check --shards --json", on: rig, expecting: 3)
      #expect(json.output.contains(#""withoutLeader":1"#), "\(json)")
      #expect(try await rig.answeredStatus(of: 1).shards?.withoutLeader == 1)
      let metric = "aiondb_distributed_replication_shards_without_leader"
      #expect(try await rig.answeredMetric(metric, of: 1) == 1)
    }
  }

  @Test("shards list goes over all databases, by problems and by node; place warns")
  func listing() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await prepare(rig)
      _ = try await run("databases create blog", on: rig)
      let typo = try await run("shards place blog/1/0 d:leader typo:follower", on: rig)
      #expect(typo.errors.contains("node typo is not registered") && !typo.errors.contains("keys"))
      let second = try await run("shards place shop/1/1 a:leader b:follower d:follower", on: rig)
      #expect(second.errors.contains("now has 2 shards instead of 1"), "\(second)")
      func shards(_ options: String) async throws -> [Substring] {
        try await run("shards list \(options)", on: rig).output.split(separator: "\n").dropFirst()
          .map { $0.prefix { $0 != " " } }
      }
      #expect(try await shards("") == ["2/1/shard-0", "2/1/shard-1", "3/1/shard-0"])
      #expect(try await shards("--node d") == ["2/1/shard-1", "3/1/shard-0"])
      #expect(try await shards("--node typo --problems") == ["3/1/shard-0"])
      #expect(try await shards("shop --problems").isEmpty)
      _ = try await run("shards list --node unknown", on: rig, expecting: 1)
    }
  }

  @Test("Without agents, --caught-up ends a drain; --drop-learners removes a person's learner")
  func byHand() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      try await prepare(rig)
      _ = try await run("nodes mark c draining", on: rig)
      _ = try await run("maintenance shop --apply", on: rig)
      _ = try await run("maintenance shop --apply --caught-up unknown", on: rig, expecting: 1)
      #expect(try await run("maintenance shop --caught-up d", on: rig).output.contains("planned"))
      let promoted = try await run("maintenance shop --apply --caught-up d", on: rig)
      #expect(promoted.output.contains("promote caught-up learner d in its place"), "\(promoted)")
      _ = try await run("nodes mark c staying", on: rig)
      _ = try await run("shards place shop/1/0 a:leader b:follower c:learner d:follower", on: rig)
      #expect(try await run("maintenance shop --apply --json", on: rig).output == "[]\n")
      #expect(try await run("shards list --problems", on: rig).output.contains("c is not needed"))
      _ = try await run("maintenance shop --drop-learners", on: rig)
      #expect(try await run("shards list", on: rig).output.hasSuffix("b:follower d:follower\n"))
    }
  }

  @Test(
    "Members whose settings of placement differ say which, and only while they do", .processGroup)
  func settings() async throws {
    let aiond = try #require(ProgramPath.find("aiond"))
    let other = try ClusterRig.script("AIONDB_SHARDING_REPLICATION_FACTOR=5 exec \(aiond) \"$@\"")
    defer { try? FileManager.default.removeItem(atPath: other) }
    try await ClusterRig.run(founders: 3) { rig in
      _ = try await rig.leader()
      try rig.kill(3)
      try rig.start(3, running: other)
      try await keepLooking(for: "a member that notices") {
        try await rig.answeredStatus(of: 3).differingSettings != nil
      }
      let status = try await run("status", on: rig)
      #expect(status.output.contains(/n3: its settings of .* \(replication_factor\)/), "\(status)")
      #expect(try rig.log(of: 3).contains("a member has other settings of placement"))
      #expect(try await rig.answeredMetric("aion_maintenance_settings_differ", of: 3) == 1)
      try await keepLooking(for: "another member that notices") {
        try await rig.answeredStatus(of: 1).differingSettings != nil
      }
      try rig.restart(3)
      try await keepLooking(for: "agreement") {
        try await rig.answeredStatus(of: 1).differingSettings == nil
      }
    }
  }

  @Test("A report of more shards than a heartbeat holds promotes a learner, without the timer")
  func manyShards() async throws {
    let settings = ["AIONDB_SHARDING_ENABLED": "true", "AIOND_MAINTENANCE_INTERVAL": "1h"]
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      let plane = rig.client()
      let keys = (0..<20_000).map { ShardKey(database: 1, relation: 1, shard: ShardID($0)) }
      let last = try #require(keys.last)
      let progress = NodeProgress(shards: Dictionary(uniqueKeysWithValues: keys.map { ($0, 9) }))
      var agents: [NodeAgent] = []
      for node in ["a", "b"] as [NodeID] {
        var configuration = NodeAgent.Configuration(node: node, rpcEndpoint: "\(node):1") {
          progress
        }
        configuration.timeToLive = .hour
        agents.append(try await NodeAgent.start(configuration, on: plane))
      }
      let placements = [("a", .leader), ("b", .learner)].map { (node: NodeID, role: ReplicaRole) in
        ShardPlacement(shard: last.shard, node: node, role: role)
      }
      try await plane.upsertShard(ShardDescriptor(key: last, placements: placements))
      try await agents[1].report()
      let promoted = try await plane.until(last) { $0?.learners.isEmpty == true }
      #expect(promoted?.voters.count == 2)
      for agent in agents { await agent.stop(.silence) }
      await plane.close()
    }
  }
}
