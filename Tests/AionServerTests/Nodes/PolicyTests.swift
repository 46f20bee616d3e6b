import AionModel
import AionPlacement
import AionRPC
import ClusterRig
import ServerSupport
import Synchronization
import TestSupport
import Testing

@Suite("Stored policies on a server", .serialized, .timeLimit(.minutes(5)))
struct PolicyTests {
  private func run(_ line: String, on rig: ClusterRig, status: Int32 = 0) async throws -> Ended {
    let arguments = line.split(separator: " ").map(String.init)
    let ended = try await Ended("aionctl", arguments + ["-s", "\(rig.addresses[0])"])
    #expect(ended.status == status, "\(line): \(ended)")
    return ended
  }

  @Test("A policy is checked, attached, followed after a pause, and dropped")
  func operating() async throws {
    // Passes at an interval would come an hour later.
    let settings = [
      "AIONDB_SHARDING_ENABLED": "true", "AIOND_MAINTENANCE_INTERVAL": "1h",
      "AIONDB_SHARDING_NODE_ATTRIBUTES": "a:zone=a,b:zone=b,c:zone=b,d:zone=a",
    ]
    try await ClusterRig.run(founders: 1, settings: settings) { rig in
      _ = try await rig.leader()
      let plane = rig.client()
      _ = try await run("databases create shop", on: rig)
      for node in ["a", "b", "c"] { _ = try await run("nodes add \(node) \(node):1", on: rig) }
      let key = ShardKey(table: try await plane.createTable("orders", in: 2, shards: 1), shard: 0)
      _ = try await run("nodes add d d:1", on: rig)
      let refused = try await run("policies set wide --spread zone", on: rig, status: 1)
      #expect(refused.errors.contains("3 voters need 3 zones; live: a, b"))
      _ = try await run("nodes set d zone=c disk=ssd", on: rig)
      _ = try await run("nodes set d --remove disk", on: rig)
      #expect(try await run("nodes --json", on: rig).output.contains(#""attributes":["zone=c"]"#))
      _ = try await run("policies set wide --spread zone", on: rig)

      _ = try await run("maintenance pause", on: rig)
      _ = try await run("policies attach wide shop.orders", on: rig)
      #expect(try await run("status --check", on: rig).output.contains("maintenance is paused"))
      #expect(try await rig.answeredMetric("aion_maintenance_paused", of: 1) == 1)
      #expect(try await run("maintenance shop --apply", on: rig).errors.contains("is paused"))
      let list = try await run("policies", on: rig).output
      #expect(list.contains("shop.orders") && list.contains("1 for a wider spread"), "\(list)")
      #expect(try await plane.shards(of: key.table).first?.learners.isEmpty == true)

      _ = try await run("maintenance resume", on: rig)
      _ = try await plane.until(key) { $0?.placement(on: "d") != nil }
      _ = try await run("maintenance shop --apply --caught-up d", on: rig)
      #expect(try await run("policies --json", on: rig).output.contains(#""complying":1"#))

      #expect(try await run("policies drop wide -y", on: rig, status: 1).errors.contains("detach"))
      _ = try await run("policies detach shop.orders", on: rig)
      #expect(try await run("policies drop wide", on: rig, status: 1).errors.contains("--yes"))
      _ = try await run("policies drop wide --yes", on: rig)
      _ = try await run("policies set big --voters 5 --accept", on: rig)
      for target in ["shop", "--cluster"] {
        _ = try await run("policies attach big \(target)", on: rig)
      }
      #expect(try await run("policies", on: rig).output.contains("5 voters need 5 nodes"))
      for line in ["policies attach big", "nodes set a zone", "maintenance pause --apply"] {
        _ = try await run(line, on: rig, status: 64)
      }
      await plane.close()
    }
  }

  @Test("An agent brings its attributes, and warns if the node has too many")
  func agent() async throws {
    try await ClusterRig.run(founders: 1) { rig in
      let (plane, warnings) = (rig.client(), Warnings())
      var configuration = NodeAgent.Configuration(node: "a", rpcEndpoint: "a:1")
      configuration.timeToLive = .seconds(1)
      configuration.attributes = [NodeAttributeConstraint(key: "zone", value: "a")]
      configuration.warn = { line in warnings.lines.withLock { $0.append(line) } }
      let first = try await NodeAgent.start(configuration, on: plane)
      #expect(try await plane.snapshot().attributes(of: "a") == configuration.attributes)
      await first.stop(.silence)

      configuration.timeToLive = .hour
      let before = try await plane.snapshot().applied
      let second = try await NodeAgent.start(configuration, on: plane)
      #expect(try await plane.snapshot().applied <= before.next, "it only registers")
      await second.stop(.silence)
      configuration.attributes[0].value = "b"
      let third = try await NodeAgent.start(configuration, on: plane)
      #expect(try await plane.snapshot().attributes(of: "a") == configuration.attributes)
      await third.stop(.silence)
      #expect(warnings.lines.withLock { $0 } == [])
      configuration.attributes = (0..<Limits.attributes).map { .init(key: "k\($0)", value: "a") }
      await (try await NodeAgent.start(configuration, on: plane)).stop(.silence)
      #expect(warnings.lines.withLock { $0.map { $0.contains("are not stored") } } == [true])
      await plane.close()
    }
  }
}

private final class Warnings: Sendable {
  let lines = Mutex<[String]>([])
}
