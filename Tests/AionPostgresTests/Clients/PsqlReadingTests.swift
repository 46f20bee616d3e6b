import AionModel
import AionPostgres
import AionRPC
import TestSupport
import Testing

@Suite(
  "psql reads", .enabled(if: Psql.isInstalled, "\(Psql.reason)"), .timeLimit(.minutes(5)))
struct PsqlReadingTests {
  private let source: MemorySource

  init() throws { source = try .sample() }

  /// psql's aligned output.
  private func output(
    _ commands: String..., arguments: [String] = [], errors: String = "",
    from server: PostgresServer
  ) async throws -> String {
    let psql = Psql(server: server, user: "root", password: "other")
    let program = try await psql.run(commands, arguments: arguments)
    #expect(program.errors == errors, "\(commands)")
    return program.output
  }

  @Test(
    "Its commands show databases, roles, tables and columns",
    arguments: [
      ("\\l", ["\n shop | anna  | UTF8     | C", "\n aion | aion "]),
      ("\\l+", ["pg_default"]),
      ("\\du", ["\n root      | Superuser", "| {}"]),
      ("\\dt", ["\n public | shards             | table | aion"]),
      ("\\dt+ shards", ["Shards of all tables."]),
      ("\\dn+", ["\n public"]),
      ("\\di", ["\n public | shards_pkey             | index | aion  | shards"]),
      (
        "\\d shards",
        [
          "Table \"public.shards\"", "\n leader      | text    |           |          | ",
          "\n table_id    | bigint  |           | not null | ",
          "\"shards_pkey\" PRIMARY KEY, btree (database_id, table_id, shard)",
        ]
      ),
      ("\\d+ shards", ["The leader's fencing token."]),
      ("\\d nodes", ["\n registered_at | bigint", "\n    \"catalog\" (node, endpoint, is_live,"]),
      ("\\dRp+ catalog", ["\n    \"public.nodes\" (node, endpoint, is_live,"]),
      ("\\d shards_pkey", ["primary key, btree, for table \"public.shards\""]),
      ("\\db+", ["\n pg_default | aion"]),
      ("\\dconfig time*", ["TimeZone"]),
    ])
  func commands(command: String, parts: [String]) async throws {
    let server = try await PostgresServer.start(for: source)
    let output = try await output(command, from: server)
    for part in parts { #expect(output.contains(part), "\(command) prints\n\(output)") }
    await server.close()
  }

  @Test("There are no views, which psql says itself")
  func noViews() async throws {
    let server = try await PostgresServer.start(for: source)
    let words = "Did not find any relations.\n"
    #expect(try await output("\\dv", errors: words, from: server) == "")
    await server.close()
  }

  @Test("Rows, parts of them, and files")
  func rows() async throws {
    let server = try await PostgresServer.start(for: source)
    let query = "SELECT node, count(*) FROM replicas WHERE role = 'leader' GROUP BY 1 ORDER BY 1"
    let plain = "node-a|2\nnode-b|2\n"
    #expect(try await output(query, arguments: ["-At"], from: server) == plain)
    #expect(
      try await output(query, arguments: ["-At", "-v", "FETCH_COUNT=1"], from: server) == plain)
    #expect(
      try await output(
        "\\copy (\(query)) TO STDOUT WITH (FORMAT csv, HEADER)", arguments: ["-At"], from: server)
        == "node,count\nnode-a,2\nnode-b,2\n")
    await server.close()
  }

  @Test("All statements of a transaction read one version where that is asked for")
  func versions() async throws {
    let server = try await PostgresServer.start(for: source)
    let count = "SELECT count(*) FROM roles"
    let target = Psql(server: server, user: "root").target()
    // Another client changes the roles in between.
    let change = "\\! psql -Xqwd '\(target)' -c 'CREATE ROLE x'"
    for (level, expected) in [("REPEATABLE READ", "2\n2\n3\n"), ("READ COMMITTED", "3\n4\n4\n")] {
      let output = try await output(
        "BEGIN ISOLATION LEVEL \(level)", count, change.replacing("x'", with: "x\(level.count)'"),
        count, "COMMIT", count, arguments: ["-Atq"], from: server)
      #expect(output == expected, "\(level)")
    }
    await server.close()
  }

  @Test("Without a leader, what this member has is read once that is fresh enough")
  func freshness() async throws {
    let server = try await PostgresServer.start(for: source)
    source.refusal = .notLeader(leader: nil, address: nil)
    let count = "SELECT count(*) FROM nodes"
    let program = try await Psql(server: server, user: "root", password: "other")
      .run(count, "SET aion.freshness = local", count)
    #expect(program.output == "SET\n3\n")
    #expect(program.errors.hasPrefix("ERROR:"), "\(program.errors)")
    await server.close()
  }
}
