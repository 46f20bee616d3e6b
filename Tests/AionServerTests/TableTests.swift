import AionCluster
import AionModel
import AionPasswords
import AionRPC
import AionServer
import ServerSupport
import TestSupport
import Testing

@Suite("Tables and metadata in a group", .serialized, .timeLimit(.minutes(5)))
struct TableTests {
  /// Runs `body` on a group whose settings ask for five shards of two voters. Its database `shop`
  /// has the id 2, and its nodes are a, b and c.
  private func withGroup(_ body: (RemoteControlPlane, [String]) async throws -> Void) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let values = [
      ShardingKey.replicationFactor.fileName: "2", NewTableKey.defaultShardCount.fileName: "5",
    ]
    let source = ConfigurationSource(name: "test", nameOf: \.fileName) { values[$0] }
    let servers = try await members.found {
      $0.sharding = try ShardingConfiguration(from: [source])
    }
    var configuration = RemoteConfiguration(addresses: servers.map(\.address), name: "t", seed: 1)
    configuration.timeout = .seconds(120)
    let plane = RemoteControlPlane(configuration)
    try await keepLooking(for: "the newest feature level") {
      servers.allSatisfy { $0.member.snapshot().featureLevel == .newest }
    }
    _ = try await plane.createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"))
    for node in members.names {
      try await plane.upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(node):1"))
    }
    try await body(plane, ["--timeout", "120"] + servers.flatMap { ["-s", "\($0.address)"] })
    await plane.close()
    await members.close(servers)
  }

  @Test("The leader places a new table by the rules in force, in one entry, for every client")
  func placing() async throws {
    try await withGroup { plane, _ in
      let cache = try await CachedControlPlane.start(plane)
      defer { cache.close() }
      let keys = [
        try await plane.createTable("remote", in: 2), try await cache.createTable("cached", in: 2),
      ]
      for key in keys {
        let (table, shards) = (try await cache.table(key), try await plane.shards(of: key))
        #expect(shards.map(\.voters.count) == [2, 2, 2, 2, 2])
        #expect(Set(shards.map(\.leader?.leaseEpoch.index)) == [table?.version])
      }
      // A policy counts although it comes in the same batch.
      let applied = try await plane.propose(
        CommandBatch([
          .setNodeAttributes("c", to: [NodeAttributeConstraint(key: "disk", value: "ssd")]),
          .setPolicy(
            PlacementPolicy(
              name: "fast", voters: 1, requiredAttributes: [.init(key: "disk", value: "ssd")])),
          .createTable(CreateTableRequest(name: "hot", database: 2, shardCount: 2, policy: "fast")),
          .putMetadata([1], value: [2], in: 2),
        ]))
      let hot = try #require(try await plane.table(named: "HOT", in: 2))
      #expect(try await plane.shards(of: hot.key).flatMap(\.placements).map(\.node) == ["c", "c"])
      #expect(try await plane.metadata([1], in: 2)?.index == applied.index)
      #expect(try await plane.tables(in: 2).map(\.name) == ["remote", "cached", "hot"])
      #expect(try await plane.policies().map(\.name) == ["fast"])

      try await plane.markNode("c", live: false)
      let request = CreateTableRequest(name: "late", database: 2, policy: "fast")
      let refusal = await #expect(throws: ClusterError.self) {
        try await plane.createTable(request)
      }
      #expect(refusal?.sqlState == Refusals.tableNotPlaced.sqlState)
      #expect(try await plane.createTable("remote", in: 2, ifNotExists: true) == keys[0])
      try await cache.synchronize()
      #expect(cache.activity.divergences == 0 && cache.activity.snapshots == 1)
    }
  }

  @Test("aionctl creates, splits, resolves and drops tables by their names")
  func tables() async throws {
    try await withGroup { plane, options in
      func run(_ words: String...) async throws -> Ended {
        try await Ended("aionctl", words + options)
      }
      let name = #"shop.crm."a.b""#
      #expect(try await run("tables", "create", name, "--ordered", "--split-at", "m").status == 0)
      #expect(try await run("shards", "split", "\(name)/0", "--at", #"c\x00"#).status == 0)
      let table = try #require(try await plane.table(named: "a.b", in: 2, schema: "crm"))
      #expect(table.ranges.map(\.start) == [[], [0x63, 0], [0x6D]])
      #expect(try await run("resolve", name, "--row-key", "dora").output.contains("shard-2"))
      #expect(try await run("tables", "list", "shop").output.contains(name))
      #expect(try await run("tables", "show", name, "--json").output.contains(#""end":"c\\x00""#))
      #expect(try await run("shards", "list", name).output.contains("\(table.key)/shard-2"))
      #expect(try await run("shards", "place", "\(name)/1", "a:leader").status == 0)
      #expect(try await run("shards", "place", "\(name)/3", "a:leader").errors.contains("ZA006"))

      let txn = try await plane.begin(
        .singleShard(ShardKey(table: table.key, shard: 0)), coordinator: "b")
      #expect(try await run("txns", "--json").output.contains(#""abandoned":false"#))
      try await plane.markNode("b", live: false)
      #expect(try await run("txns", "--json").output.contains(#""abandoned":true"#))
      #expect(try await run("tables", "drop", name, "--yes").errors.contains("ZA007"))
      #expect(try await run("databases", "drop", "shop").errors.contains("ZA007"))
      try await plane.abort(txn)
      let unasked = try await run("tables", "drop", name)
      #expect(unasked.status == 1)
      #expect(unasked.errors.contains("3 shards, add --yes"))
      #expect(try await run("tables", "drop", name, "--yes").status == 0)
      #expect(try await plane.shards(in: 2).isEmpty)
    }
  }

  @Test("aionctl keeps the bytes of metadata, and stores only the hash of a password")
  func metadataAndRoles() async throws {
    try await withGroup { plane, options in
      func run(_ words: String..., input: String = "") async throws -> Ended {
        try await Ended("aionctl", words + options, input: input)
      }
      let value = "line\r\n\\x00"
      #expect(try await run("metadata", "put", #"k\xff"#, "--file", "-", input: value).status == 0)
      #expect(try await plane.metadata([0x6B, 0xFF])?.value == Array(value.utf8))
      #expect(try await run("metadata", "get", #"k\xff"#).output == value)
      #expect(try await run("metadata", "get", "k").status == 1)
      #expect(try await run("metadata", "put", #"k\xff"#, "v", "--expect", "0").status == 1)
      // Three pages.
      let large = [UInt8](repeating: 0x61, count: 600_000)
      for key in 1...5 as ClosedRange<UInt8> {
        try await plane.putMetadata([0x70, 0x30 + key], value: large, in: 2)
      }
      let listed = try await run("metadata", "list", "p", "--database", "shop").output
      #expect(
        listed.split(separator: "\n").dropFirst().map { $0.prefix(2) } == [
          "p1", "p2", "p3", "p4", "p5",
        ])

      var hashes: [String?] = []
      for (verb, file) in [("create", "secret\n"), ("alter", "\u{FEFF}secret\r\n")] {
        #expect(
          try await run("roles", verb, "anna", "--password-file", "-", input: file).status == 0)
        let hash = try #require(try await plane.role(named: "anna")?.passwordHash)
        let verifier = try #require(SCRAMVerifier(hash))
        #expect(verifier == SCRAMVerifier(password: "secret", salt: verifier.salt))
        hashes.append(hash.revealed)
      }
      #expect(try await run("roles", "alter", "anna", "--createdb").status == 0)
      let role = try #require(try await plane.role(named: "anna"))
      #expect(role.canLogin && role.canCreateDatabase && role.passwordHash?.revealed == hashes[1])
      #expect(try await run("roles", "create", "ANNA").errors.contains("exists already"))
      _ = try await run("roles", "create", "root", "--password-file", "-", input: "other")
      #expect(try await run("roles", "drop", "anna").errors.contains("owns database"))
    }
  }
}
