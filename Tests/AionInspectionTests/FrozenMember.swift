import AionCatalog
import AionInspection
import AionLog
import AionModel
import AionNode
import AionRaft
import Foundation
import TestSupport
import Testing

/// A data directory in fixtures/log that is read as it is, whatever changes: 60 entries in segments
/// of a few, and two snapshots.
enum FrozenMember: String, CaseIterable, Sendable {
  case alone = "member"
  /// The first of three.
  case ofThree = "member-of-three"

  static let isWriting = ProcessInfo.processInfo.environment["AION_REWRITE"] != nil

  static let fixtures = Checkout.file("fixtures")

  var founders: [ReplicaID] { self == .alone ? [1] : [1, 2, 3] }

  /// Where it lies. Made when it is missing and `AION_REWRITE` is set, and never anew.
  func directory() throws -> URL {
    try Self.made.get()
    return path
  }

  private var path: URL { Self.fixtures.appendingPathComponent("log/" + rawValue) }

  /// Once for all tests, some of which run at the same time.
  private static let made = Result {
    for member in allCases where isWriting {
      if !FileManager.default.fileExists(atPath: member.path.path) { try member.make() }
    }
  }

  private func make() throws {
    let limits = LogLimits(
      segmentSize: .kibibytes(2), preallocation: .zero, growth: .zero,
      maximumBatch: .kibibytes(64))
    let shop = try Workshop(founders: founders, limits: limits)
    try fill(shop)
    try FileManager.default.copyItem(atPath: shop.path, toPath: path.path)
    try? FileManager.default.removeItem(at: path.appendingPathComponent("LOCK"))
  }

  private func fill(_ shop: Workshop) throws {
    let log = try #require(shop.log)
    var group = try #require(log.group)
    for (replica, name) in zip(founders, ["node-a", "node-b", "node-c"]) {
      group.note(.init(replica, name: name, address: "\(name).example.org:7400"))
    }
    try log.save(group)
    for (place, batch) in Self.batches.enumerated() {
      try shop.write([batch], commit: UInt64(place))
      guard [24, 48].contains(place) else { continue }
      let index = LogIndex(UInt64(place))
      let state = try StateAtMoment(of: try shop.data(), at: .index(index)).snapshot
      let metadata = SnapshotMetadata(
        position: LogPosition(term: 1, index: index), membership: Membership(voters: founders))
      try ClusterState.write(state, metadata, to: log.snapshots, now: Workshop.time(Int64(place)))
    }
    log.close()
  }

  /// A catalog with a table of 24 shards, which then get other leaders; one is removed.
  private static var batches: [CommandBatch] {
    let nodes = ["eu-1", "us-1", "ap-1"] as [NodeID]
    let keys = (0..<24).map { ShardKey(database: .default, relation: 16_384, shard: ShardID($0)) }
    func placements(_ key: ShardKey, ledBy leader: Int) -> [ShardPlacement] {
      nodes.indices.map { place in
        ShardPlacement(
          shard: key.shard, node: nodes[place], role: place == leader ? .leader : .follower)
      }
    }
    let shop = CreateDatabaseRequest(name: "shop", owner: "anna")
    var commands: [Command] = [
      .bootstrapDefault(owner: "postgres"), .upsertRole(.superuser(named: "anna")),
      .createDatabase(shop, createdAt: Workshop.time(3)),
    ]
    commands += nodes.map(Workshop.node)
    commands += keys.map { .upsertShard(.init(key: $0, placements: placements($0, ledBy: 0))) }
    commands += keys.map { .updatePlacement($0, to: placements($0, ledBy: 1)) }
    // The node still has replicas: that is refused.
    commands += [.removeNode("ap-1"), .raiseFeatureLevel(to: 1), .removeShard(keys[7])]
    commands += nodes.map { .setNodeDraining($0, to: true) }
    return commands.map { command in
      var batch = CommandBatch(command)
      batch.origin = ChangeOrigin(
        author: .init(role: "admin", credential: "token \"ops\"", address: "10.0.0.7"),
        cause: command == .removeShard(keys[7]) ? "ticket 812" : nil)
      return batch
    }
  }
}
