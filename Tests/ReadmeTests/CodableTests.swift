import AionServer
import Foundation
import TestSupport
import Testing

@Suite("The coded form of values")
struct CodableTests {
  private func line<Value: Codable & Equatable>(_ value: Value) throws -> String {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    let bytes = try encoder.encode(value)
    #expect(try JSONDecoder().decode(Value.self, from: bytes) == value)
    return "\(Value.self) \(String(decoding: bytes, as: UTF8.self))\n"
  }

  private func catalogValues() async throws -> [any Codable & Equatable] {
    let plane = InMemoryControlPlane(log: InMemoryLog())
    let database = try await plane.bootstrapDefault(owner: "anna")
    for name in ["a", "b", "c"] as [NodeID] {
      try await plane.upsertNode(NodeDescriptor(id: name, rpcEndpoint: "\(name):1"))
    }
    let table = try await plane.createTable("orders", in: .default, shards: 2)
    let shard = try await plane.shards(of: table)[0]
    try await plane.putMetadata([1], value: [2])
    let txn = try await plane.begin(.singleShard(shard.key))
    try await plane.upsertNode(NodeDescriptor(id: "d", rpcEndpoint: "d:1"))
    try await plane.markNode(try #require(shard.leader?.node), live: false)
    let outcome = try await ReplicationMaintainer(plane: plane, configuration: .init()).maintain(
      .default)
    return [
      database, shard, try await plane.table(table), try await plane.metadata(prefix: []),
      try await plane.record(txn),
      try await plane.node("a"), try await plane.currentLease(of: .key(shard.key)),
      plane.snapshot().summary(), outcome,
      try plane.snapshot().route(of: table, key: [1]),
    ]
  }

  @Test("The empty ranges of a table that has adopted its shards come back")
  func noRanges() throws {
    #expect(try JSONDecoder().decode(TableRanges.self, from: Data("[]".utf8)).isEmpty)
  }

  @Test("The keys are those of fixtures/codable.txt, and each value comes back")
  func keys() async throws {
    var role = ClusterRoleDescriptor.superuser(named: "anna")
    role.passwordHash = PasswordHash("md5…")
    let peer = PeerIdentity(replica: 1, name: "a", address: "a:1")
    var status = ServiceStatus(cluster: 7, replica: peer, role: .leader)
    (status.members, status.release) = ([.init(peer: peer, votes: true)], "0.3.0")
    let values: [any Codable & Equatable] =
      try await catalogValues() + [
        role, status, ShardGoal.leader("a"), PolicyTarget.database(1),
        CreateTableRequest(name: "t", database: 1),
        ShardStatus(position: ReplicaPosition(epoch: 1, offset: 2)),
        ClusterError.other(sqlState: "22023", message: "no"),
        ShardAssignment(
          shard: ShardKey(database: 1, relation: 1, shard: 0), routing: .hash,
          range: ShardRange(shard: 0, start: [], end: nil),
          replica: ShardReplica(node: "a", placing: 1),
          duty: .lead, epoch: 2, leader: "a", voters: []),
      ]
    let text = try values.map { try line($0) }.joined()
    #expect(text == (try Checkout.text(of: "fixtures/codable.txt")), "\n\(text)")
  }

  @Test("Decoding refuses what cannot be, and sorts placements")
  func refuses() throws {
    func decode<Value: Decodable>(_: Value.Type, _ text: String) -> Value? {
      try? JSONDecoder().decode(Value.self, from: Data(text.utf8))
    }
    #expect(decode(NodeID.self, #"" a""#) == nil && decode(TimeToLive.self, "0") == nil)
    #expect(
      decode(ReplicaRole.self, #""chief""#) == nil
        && decode(ReplicaRole.self, #""leader""#) == .leader)
    #expect(decode(TableRanges.self, #"[{"shard":0,"start":[1]}]"#) == nil)
    #expect(decode(TableRanges.self, #"[{"shard":0,"start":[]}]"#)?.count == 1)
    let placements = ["b", "a"].map {
      #"{"shard":0,"node":"\#($0)","role":"follower","leaseEpoch":1}"#
    }
    let key = #"{"table":{"database":1,"relation":1},"shard":0}"#
    let shard = decode(
      ShardDescriptor.self, #"{"key":\#(key),"placements":[\#(placements.joined(separator: ","))]}"#
    )
    #expect(shard?.placements.map(\.node) == ["a", "b"])
  }
}
