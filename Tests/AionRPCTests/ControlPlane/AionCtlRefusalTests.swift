import AionModel
import AionRPC
import ClusterRig
import Foundation
import TestSupport
import Testing

@Suite("What aionctl refuses by itself", .timeLimit(.minutes(5)))
struct AionCtlRefusalTests {
  private func withRun(
    _ body: (SharedPlane, (String...) async throws -> Program) async throws -> Void
  ) async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    try await body(shared) { (arguments: String...) in
      try await Program.aionctl(
        arguments + ["-s", "\(endpoint.address)", "--timeout", "100"])
    }
    await endpoint.close()
  }

  @Test("A shard of a database that does not exist is not placed; its database may be named")
  func placing() async throws {
    try await withRun { shared, run in
      let refused = try await run("shards", "place", "2/7/0", "a:leader")
      #expect(refused.exitCode == 1 && refused.errors.contains("database 2 does not exist"))
      #expect(try await run("databases", "create", "shop").exitCode == 0)
      #expect(try await run("shards", "place", "shop/7/0", "a:leader").exitCode == 0)
      #expect(try await run("shards", "place", "2/7/1", "a:leader").exitCode == 0)
      #expect(shared.snapshot.shards(in: 2).count == 2)
      for name in ["2", "shop", "2/7", "shop/7"] {
        let listed = try await run("shards", "list", name)
        #expect(listed.output.contains("2/7/shard-0"), "\(name): \(listed)")
      }
      #expect(try await run("shards", "list", "shoe").errors.contains("\"shoe\" does not exist"))
    }
  }

  @Test("The command that a refusal advises reaches the same group, whatever the shell has set")
  func advice() async throws {
    try await withRun { _, run in
      #expect(try await run("databases", "create", "shop").exitCode == 0)
      let refusal = try await run("roles", "alter", "ada", "--superuser").errors
      let advised = try #require(
        refusal.firstMatch(of: /aionctl (-s \S+) roles list/), "\(refusal)")
      let listed = try await Program.aionctl(
        advised.1.split(separator: " ").map(String.init) + ["databases", "list"],
        environment: ["AIONCTL_SERVERS": "127.0.0.1:1"])
      #expect(listed.output.contains("shop"), "\(listed)")
    }
  }

  @Test("Two live nodes are not at one address; what is no address is none")
  func nodes() async throws {
    try await withRun { shared, run in
      #expect(try await run("nodes", "add", "a", "Host:7000").exitCode == 0)
      #expect(try await run("nodes", "add", "a", "host:7000").exitCode == 0, "it is the same node")
      let second = try await run("nodes", "add", "b", "host:7000")
      #expect(second.exitCode == 1 && second.errors.contains("node a is reached at"), "\(second)")
      #expect(try await run("nodes", "mark", "a", "down").exitCode == 0)
      #expect(try await run("nodes", "add", "b", "host:7000").exitCode == 0)
      for text in ["not an address", "not an address:7", "host", "host:0", "http://host:1", ""] {
        let refused = try await run("nodes", "add", "c", text)
        #expect(refused.exitCode == 64, "\(text): \(refused.errors)")
      }
      #expect(try await run("nodes", "add", "caf\u{E9}", "host:1").exitCode == 0)
      let twin = try await run("nodes", "add", "cafe\u{301}", "host:2")
      #expect(twin.exitCode == 1 && twin.errors.contains("looks the same"), "\(twin)")
      #expect(shared.snapshot.nodes().map(\.id) == ["a", "b", "caf\u{E9}"])
      // Other programs may have registered both. Each can still change its address.
      shared.apply(CommandBatch(.upsertNode(NodeDescriptor(id: "cafe\u{301}", rpcEndpoint: "h:2"))))
      #expect(try await run("nodes", "add", "cafe\u{301}", "host:3").exitCode == 0)
    }
  }

  @Test("A refused name says what is wrong with it")
  func names() async throws {
    try await withRun { _, run in
      let blank = try await run("nodes", "add", " lead", "h:1")
      #expect(blank.exitCode == 64 && blank.errors.contains("white space; remove it"), "\(blank)")
      let role = try await run("shards", "place", "2/7/0", "a:boss")
      #expect(role.exitCode == 64 && role.errors.contains("node:learner"), "\(role)")
      let database = try await run("databases", "create", "shop ")
      #expect(database.exitCode == 1 && database.errors.contains("white space"), "\(database)")
      #expect(try await run("databases", "create", "caf\u{E9}").exitCode == 0)
      let twin = try await run("databases", "create", "cafe\u{301}")
      #expect(twin.exitCode == 1 && twin.errors.contains("already exists"), "\(twin)")
    }
  }

  @Test("An argument that is not UTF-8 is refused, and not stored with replacements")
  func encoding() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let aionctl = try #require(ProgramPath.find("aionctl"))
    let command = #"exec "$0" nodes add "$(printf 'n\351')" h:1 -s "$1" --timeout 100"#
    let refused = try await Program.run(
      "/bin/sh", ["-c", command, aionctl, "\(endpoint.address)"])
    #expect(refused.exitCode == 64 && refused.errors.contains("is not UTF-8"), "\(refused)")
    #expect(shared.snapshot.nodes().isEmpty)
    await endpoint.close()
  }

  @Test("A number is a database's id, or its name, and is rejected if it could be both")
  func numbers() async throws {
    try await withRun { shared, run in
      for name in ["shop", "2024", "2"] {
        #expect(try await run("databases", "create", name).exitCode == 0)
      }
      for shard in ["id:2/7/0", "2024/7/0"] {
        #expect(try await run("shards", "place", shard, "a:leader").exitCode == 0)
      }
      let counts = [2, 3, 4].map { shared.snapshot.shards(in: $0).count }
      #expect(counts == [1, 1, 0])
      for database in ["id:2", "name:2"] {
        #expect(try await run("metadata", "put", "k", "v", "--database", database).exitCode == 0)
      }
      let ambiguous = [
        try await run("shards", "list", "2"), try await run("maintenance", "2"),
        try await run("tables", "drop", "2.orders"),
        try await run("metadata", "delete", "k", "--database", "2"),
        try await run("shards", "place", "2/8/0", "a:leader"),
      ]
      for told in ambiguous {
        #expect(told.exitCode == 1)
        #expect(told.errors.contains("write id:2 or name:2"), "\(told)")
      }
      #expect(shared.snapshot.metadata(Array("k".utf8), in: 2) != nil)
      #expect(shared.snapshot.metadata(Array("k".utf8), in: 4) != nil)
      #expect(try await run("shards", "list", "99").errors.contains("database 99 does not exist"))
      #expect(try await run("shards", "list", "2024").output.contains("3/7/shard-0"))
      let changes = try await run("changes", "--from", "1", "--database", "2024")
      #expect(changes.output.contains("3/7/shard-0"), "\(changes)")
      // A shard that was left behind is found by the id that `shards list --dangling` shows.
      let orphan = ShardKey(database: 2024, relation: 9, shard: 0)
      let leader = ShardPlacement(shard: 0, node: "a", role: .leader)
      shared.apply(CommandBatch(.upsertShard(ShardDescriptor(key: orphan, placements: [leader]))))
      #expect(try await run("shards", "list", "id:2024").output.contains("2024/9/shard-0"))
      #expect(try await run("shards", "list", "2024").exitCode == 1)
    }
  }

  @Test("Shards of databases and nodes that do not exist are listed")
  func orphans() async throws {
    try await withRun { shared, run in
      #expect(try await run("databases", "create", "shop").exitCode == 0)
      shared.apply(CommandBatch(.upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "a:1"))))
      for (database, node) in [(2, "a"), (2, "x"), (9, "a")] as [(DatabaseID, NodeID)] {
        let key = ShardKey(database: database, relation: node == "x" ? 8 : 7, shard: 0)
        let leader = ShardPlacement(shard: 0, node: node, role: .leader)
        shared.apply(CommandBatch(.upsertShard(ShardDescriptor(key: key, placements: [leader]))))
      }
      let all = try await run("shards", "list", "--dangling").output.split(separator: "\n")
      #expect(
        all.dropFirst() == ["2/8/shard-0  x:leader  node x", "9/7/shard-0  a:leader  database 9"])
      #expect(try await run("shards", "list", "--dangling", "shop").output.contains("node x"))
      #expect(try await run("shards", "list", "--dangling", "--problems").exitCode == 64)
    }
  }
}
