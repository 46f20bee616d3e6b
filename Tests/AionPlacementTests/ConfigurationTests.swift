import AionModel
import AionPlacement
import Testing

@Suite("The configuration of sharding")
struct ConfigurationTests {
  private func environment(_ values: [String: String]) throws -> ShardingConfiguration {
    try ShardingConfiguration(from: [.environment(values)])
  }

  private func refusal(_ values: [String: String]) -> String {
    do {
      _ = try ShardingConfiguration(from: [.environment(values)])
      return "accepted"
    } catch {
      return "\(error)"
    }
  }

  @Test("An empty configuration has the defaults")
  func defaults() throws {
    let configuration = try environment(["PATH": "/bin", "AIONDB_DATA": "x"])
    #expect(configuration == ShardingConfiguration())
    #expect(!configuration.isEnabled && configuration.autoRebalance)
    #expect(configuration.policy == ReplicaPlacementPolicy(replicationFactor: 3))
    #expect(configuration.maintenance.repair.repairMode == .learnerFirst)
    #expect(configuration.maintenance.repair.maxLearnersPerShard == 1)
    #expect(configuration.maintenance.repair.maxLearnersPerNode == 64)
    #expect(configuration.maintenance.leadership == LeadershipBalanceOptions())
    #expect(configuration.maintenance.replicaBalance == nil)
  }

  @Test("Attributes are read as written, without white space around them")
  func attributes() throws {
    let configuration = try environment(
      [
        "AIONDB_SHARDING_NODE_ATTRIBUTES": "a:region=eu;zone=a, host:7000:region = us ,"
      ].mapValues { String($0.dropLast()) })
    #expect(
      configuration.nodeAttributes == [
        "a": [.init(key: "region", value: "eu"), .init(key: "zone", value: "a")],
        "host:7000": [.init(key: "region", value: "us")],
      ])
    let lists = try environment([
      "AIONDB_SHARDING_PLACEMENT_REQUIRED_ATTRIBUTES": "disk=ssd",
      "AIONDB_SHARDING_LEASE_PREFERENCE_ATTRIBUTES": "region=eu,region=us",
      "AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES": "region, zone",
      "AIONDB_SHARDING_REPLICA_BALANCE": "on",
    ])
    #expect(lists.policy.requiredAttributes == [.init(key: "disk", value: "ssd")])
    #expect(lists.policy.leasePreferences.map(\.value) == ["eu", "us"])
    #expect(lists.policy.spreadAttributes == ["region", "zone"])
    #expect(lists.maintenance.replicaBalance == ReplicaBalanceOptions())
  }

  @Test("A semicolon ends any list, and never becomes part of an attribute's value")
  func semicolons() throws {
    let lists = try environment([
      "AIONDB_SHARDING_PLACEMENT_REQUIRED_ATTRIBUTES": "disk=ssd;",
      "AIONDB_SHARDING_LEASE_PREFERENCE_ATTRIBUTES": "region=eu;zone=a;,region=us ; ",
      "AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES": "region,zone;",
    ])
    #expect(lists.policy.requiredAttributes == [.init(key: "disk", value: "ssd")])
    #expect(lists.policy.leasePreferences.map(\.value) == ["eu", "a", "us"])
    #expect(lists.spreadAttributes == ["region", "zone"])
  }

  @Test("A trailing separator and repeated attributes change nothing")
  func repeated() throws {
    let lists = try environment([
      "AIONDB_SHARDING_NODE_ATTRIBUTES": "a:region=eu;zone=a;,a:zone=a,",
      "AIONDB_SHARDING_PLACEMENT_REQUIRED_ATTRIBUTES": "disk=ssd,disk=ssd,",
      "AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES": "region,zone,region",
    ])
    #expect(lists.value(of: .nodeAttributes) == "a:region=eu;zone=a")
    #expect(lists.value(of: .requiredAttributes) == "disk=ssd")
    #expect(lists.spreadAttributes == ["region", "zone"])
  }

  @Test("A new table has as many shards as the caller or the configuration says")
  func newTable() throws {
    let configuration = try environment([
      "AIONDB_SHARDING_DEFAULT_SHARD_COUNT": "12", "AIONDB_SHARDING_VIRTUAL_NODES_PER_SHARD": "64",
    ])
    #expect(configuration.warnings.count == 1)
    #expect(ShardingConfiguration().warnings.isEmpty)
    #expect(refusal(["AIONDB_SHARDING_DEFAULT_SHARD_COUNT": "0"]).contains("from 1 to 65536"))
    let table = TableKey(database: 7, relation: 16_384)
    let plans = try planNewTable(
      table, on: NineNodes.descriptors(), configuration: configuration)
    #expect(plans.map(\.shard.key.shard) == (0..<12).map { ShardID($0) })
    #expect(plans.allSatisfy { $0.shard.placements.count == 3 && $0.shard.key.table == table })
    let three = try planNewTable(
      table, on: NineNodes.descriptors(), configuration: configuration, shardCount: 3)
    #expect(three.count == 3)
  }

  @Test("The environment overrides the file, and each value has its origin")
  func precedence() throws {
    let configuration = try ShardingConfiguration(from: [
      .environment(["AIONDB_SHARDING_REPLICATION_FACTOR": "5"]),
      .file(
        "/etc/aiondb.conf",
        [
          "distributed.sharding.replication_factor": "7",
          "distributed.sharding.enabled": "true", "other.key": "x",
        ]),
    ])
    #expect(configuration.replicationFactor == 5)
    #expect(configuration.isEnabled)
    let lines = configuration.rendered.split(separator: "\n").map { line in
      line.split(separator: " ", omittingEmptySubsequences: true).joined(separator: " ")
    }
    #expect(lines.count == ShardingSetting.shown.count)
    #expect(lines.last == "distributed.sharding.default_shard_count = \"1\" # default")
    #expect(
      Array(lines.prefix(3)) == [
        "distributed.sharding.enabled = \"true\" # file /etc/aiondb.conf, "
          + "distributed.sharding.enabled",
        "distributed.sharding.auto_rebalance = \"true\" # default",
        "distributed.sharding.replication_factor = \"5\" # environment, "
          + "AIONDB_SHARDING_REPLICATION_FACTOR",
      ])
  }

  @Test(
    "A wrong value is refused with its key, the value and the allowed ones",
    arguments: [
      ("ENABLED", "maybe", "true or false, or nothing"),
      ("REPLICATION_FACTOR", "65", "a whole number from 1 to 64"),
      ("REPLICATION_FACTOR", "three", "a whole number from 1 to 64"),
      ("REPLICATION_FACTOR", "", "a whole number from 1 to 64"),
      ("LEADERSHIP_MIN_LOAD_DELTA", "0", "a whole number from 1 to 1000000"),
      ("LEADERSHIP_MAX_TRANSFERS_PER_MAINTENANCE", "-1", "a whole number from 0 to 1000000"),
      ("MAX_LEARNERS_PER_SHARD", "64", "a whole number from 0 to 63"),
    ])
  func refusals(key: String, value: String, allowed: String) {
    let name = "AIONDB_SHARDING_\(key)"
    #expect(
      refusal([name: value]) == "\(name) = \"\(value)\" (environment): allowed: \(allowed)")
  }

  @Test("The refusal of a replication factor of 0 says which replicas it counts")
  func noVoters() {
    #expect(
      refusal(["AIONDB_SHARDING_REPLICATION_FACTOR": "0"])
        == "AIONDB_SHARDING_REPLICATION_FACTOR = \"0\" (environment): it counts all voters of a "
        + "shard, the leader included; allowed: a whole number from 1 to 64")
  }

  @Test(
    "A wrong list is refused with the wrong part",
    arguments: [
      ("NODE_ATTRIBUTES", "region=eu", "\"region=eu\" names no node before a colon"),
      ("NODE_ATTRIBUTES", "a:region=eu;region=us", "a has both region=eu and region=us"),
      ("NODE_ATTRIBUTES", "a:region=eu,a:region=us", "a has both region=eu and region=us"),
      ("NODE_ATTRIBUTES", "a:region=", "\"region=\" is not key=value"),
      ("NODE_ATTRIBUTES", "a:region=eu,,", "\"\" names no node before a colon"),
      ("PLACEMENT_REQUIRED_ATTRIBUTES", "ssd", "\"ssd\" is not key=value"),
      ("PLACEMENT_SPREAD_ATTRIBUTES", "region,,zone", "a name is empty"),
      ("PLACEMENT_SPREAD_ATTRIBUTES", "region=eu", "\"region=eu\" is no name"),
      ("PLACEMENT_SPREAD_ATTRIBUTES", "a,b,c,d,e,f,g,h,i", "these are 9"),
    ])
  func listRefusals(key: String, value: String, complaint: String) {
    let name = "AIONDB_SHARDING_\(key)"
    #expect(
      refusal([name: value])
        .hasPrefix("\(name) = \"\(value)\" (environment): \(complaint); allowed: "))
  }

  @Test("All problems are reported at once, with misspelled keys and combined limits")
  func allAtOnce() {
    let text = refusal([
      "AIONDB_SHARDING_REPLICTION_FACTOR": "3", "AIONDB_SHARDING_ENABLED": "2",
    ])
    #expect(text.split(separator: "\n").count == 2)
    #expect(text.contains("AIONDB_SHARDING_REPLICTION_FACTOR"))
    #expect(text.contains("there is no such key"))
    let joint = refusal([
      "AIONDB_SHARDING_REPLICATION_FACTOR": "60", "AIONDB_SHARDING_MAX_LEARNERS_PER_SHARD": "5",
    ])
    #expect(joint.contains("60 voters and 5 learners are too many"))
  }

  @Test("A rendered configuration can be read again")
  func roundTrip() throws {
    let original = try environment([
      "AIONDB_SHARDING_NODE_ATTRIBUTES": "b:zone=z,a:region=eu;zone=a",
      "AIONDB_SHARDING_PLACEMENT_SPREAD_ATTRIBUTES": "region,zone",
      "AIONDB_SHARDING_MAX_LEARNERS_PER_NODE": "7",
    ])
    var values: [String: String] = [:]
    for key in ShardingKey.allCases { values[key.fileName] = original.value(of: key) }
    let again = try ShardingConfiguration(from: [.file("again", values)])
    for key in ShardingKey.allCases { #expect(again.value(of: key) == original.value(of: key)) }
    #expect(again.policy == original.policy)
  }
}
