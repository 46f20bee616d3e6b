import AionModel
import AionPlacement
import Testing
import aiond

@Suite("The configuration of sharding from flags, environment and file")
struct ShardingTests {
  private func read(
    _ layers: ConfigurationLayer...
  ) throws(SettingsRefusal) -> (ShardingConfiguration, EffectiveConfiguration) {
    var reading = ConfigurationReading(layers)
    let sharding = reading.readSharding()
    return (sharding, try reading.finish())
  }

  private func environment(_ values: [String: String]) -> ConfigurationLayer {
    .environment(values, claiming: [ShardingKey.environmentPrefix])
  }

  private let file = """
    {
      "distributed": {
        "sharding": {
          "enabled": true,
          "replication_factor": 5,
          "node_attributes": ["a:region=eu;zone=1", "b:region=us"],
          "placement_spread_attributes": ["region", "zone"],
        },
      },
    }
    """

  @Test("Every key has its value from the file, the environment wins, a flag wins over both")
  func precedence() throws {
    let (sharding, effective) = try read(
      .flags(["distributed.sharding.max_learners_per_node": "7"]),
      environment([
        "AIONDB_SHARDING_REPLICATION_FACTOR": "7", "AIONDB_SHARDING_MAX_LEARNERS_PER_NODE": "9",
      ]), try fileLayer(file))
    #expect(sharding.isEnabled && sharding.replicationFactor == 7)
    #expect(sharding.maxLearnersPerNode == 7)
    #expect(sharding.spreadAttributes == ["region", "zone"])
    #expect(
      sharding.nodeAttributes == [
        "a": [.init(key: "region", value: "eu"), .init(key: "zone", value: "1")],
        "b": [.init(key: "region", value: "us")],
      ])
    let origins = effective.settings.map { "\($0.key): \($0.origin)" }
    #expect(
      origins.contains(
        "distributed.sharding.replication_factor: environment, AIONDB_SHARDING_REPLICATION_FACTOR"))
    #expect(
      origins.contains(
        "distributed.sharding.max_learners_per_node: flags, "
          + "--distributed-sharding-max-learners-per-node"))
    #expect(origins.contains("distributed.sharding.auto_rebalance: default"))
    #expect(origins.count == ShardingSetting.shown.count)
  }

  @Test("The times of maintenance come from every source; 0 needs no unit")
  func times() throws {
    let (sharding, _) = try read(
      .flags(["distributed.sharding.replace_after": "0"]),
      environment(["AIONDB_SHARDING_SETTLING_TIME": "2m"]),
      try fileLayer(#"{"distributed.sharding.learner_timeout": "1h"}"#))
    #expect(sharding.replaceAfter == .zero && sharding.settlingTime == .seconds(120))
    #expect(sharding.rules.learnerTimeout == .seconds(3_600))
    #expect(throws: SettingsRefusal.self) {
      try read(environment(["AIONDB_SHARDING_REPLACE_AFTER": "5"]))
    }
  }

  @Test("The number of shards of a new table is a setting; virtual nodes do nothing and say so")
  func newTables() throws {
    let (sharding, effective) = try read(
      environment([
        "AIONDB_SHARDING_DEFAULT_SHARD_COUNT": "8", "AIONDB_SHARDING_VIRTUAL_NODES_PER_SHARD": "64",
      ]), try fileLayer("{\"distributed.sharding.default_shard_count\": 4}"))
    #expect(sharding.defaultShardCount == 8)
    #expect(effective.settings.last?.value == "8")
    #expect(effective.warnings.count == 1)
    #expect(
      effective.warnings.first?.hasPrefix("AIONDB_SHARDING_VIRTUAL_NODES_PER_SHARD") == true)
  }

  @Test("Each key is read under its name in the file and under its name in the environment")
  func names() throws {
    let odd: [ShardingKey: String] = [
      .enabled: "true", .autoRebalance: "false", .replicationFactor: "5", .maxLearnersPerShard: "2",
      .maxLearnersPerNode: "63", .leadershipMaxTransfers: "0", .leadershipMinLoadDelta: "4",
      .replicaBalance: "true", .replicaBalanceMaxMoves: "3", .nodeAttributes: "a:disk=ssd",
      .requiredAttributes: "disk=ssd", .leasePreferences: "region=eu", .spreadAttributes: "zone",
    ]
    #expect(odd.count == ShardingKey.allCases.count)
    for (key, value) in odd {
      let (fromFile, _) = try read(try fileLayer("{\"\(key.fileName)\": \"\(value)\"}"))
      #expect(fromFile.value(of: key) == value)
      let (fromEnvironment, _) = try read(environment([key.environmentName: value]))
      #expect(fromEnvironment.value(of: key) == value)
      #expect(fromEnvironment.value(of: key) != ShardingConfiguration().value(of: key))
    }
  }

  @Test("Wrong and misspelled values are refused, those of the program's own settings with them")
  func refused() throws {
    var reading = ConfigurationReading([
      environment([
        "AIONDB_SHARDING_REPLICATION_FACTOR": "65", "AIONDB_SHARDING_AUTO_REBALANCE": "2",
      ]),
      try fileLayer(#"{"threads": 0, "distributed": {"sharding": {"enabled": "perhaps"}}}"#),
    ])
    #expect(reading.readSharding() == ShardingConfiguration())
    _ = reading.read(Settings.threads)
    let error = #expect(throws: SettingsRefusal.self) { try reading.finish() }
    let lines = (error.map { "\($0)" } ?? "").split(separator: "\n")
    #expect(lines.count == 4, "\(lines)")
    #expect(
      lines.contains {
        $0 == "AIONDB_SHARDING_REPLICATION_FACTOR = \"65\" (environment): allowed: "
          + "a whole number from 1 to 64"
      })
    #expect(lines.contains { $0.hasPrefix("distributed.sharding.enabled = \"perhaps\" (file ") })
  }

  @Test("What is printed for sharding can be read back")
  func printed() throws {
    let (first, effective) = try read(try fileLayer(file))
    let (second, _) = try read(try fileLayer("\(effective)"))
    for key in ShardingKey.allCases { #expect(second.value(of: key) == first.value(of: key)) }
  }
}
