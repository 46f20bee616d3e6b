import AionPostgres
import AionRPC
import TestSupport
import Testing

@Suite(
  "Random queries give the rows that PostgreSQL gives", .sweep,
  .enabled(if: PostgresProgram.isInstalled, "\(PostgresProgram.reason)"), .serialized,
  .timeLimit(.minutes(5)))
struct RandomQueryTests {
  /// The rows of each query, in the order of their texts; nil where it was refused.
  private func answers(
    _ queries: [String], _ target: String, _ environment: [String: String]
  ) async throws -> [[String]?] {
    let program = try await Program.run(
      "psql",
      ["-X", "-w", "-Atq", "-d", target]
        + queries.flatMap { ["-c", $0, "-c", "\\echo end :ERROR"] }, environment: environment)
    var (answers, rows): ([[String]?], [String]) = ([], [])
    for line in program.output.split(separator: "\n", omittingEmptySubsequences: false) {
      if line == "end true" || line == "end false" {
        answers.append(line == "end true" ? nil : rows.sorted())
        rows = []
      } else {
        rows.append(String(line))
      }
    }
    return answers
  }

  @Test("From copies of the same tables")
  func queries() async throws {
    let server = try await PostgresServer.start(for: MemorySource.sample())
    let database = try await PostgresProgram()
    try await database.query(
      "CREATE EXTENSION postgres_fdw",
      """
      CREATE SERVER aion FOREIGN DATA WRAPPER postgres_fdw
      OPTIONS (host '\(server.address.host)', port '\(server.address.port)', dbname 'aion')
      """,
      "CREATE USER MAPPING FOR postgres SERVER aion OPTIONS (user 'root', password 'other')",
      "CREATE SCHEMA aion", "IMPORT FOREIGN SCHEMA public FROM SERVER aion INTO aion")
    for table in ["nodes", "shards", "replicas", "databases", "roles"] {
      try await database.query("CREATE TABLE \(table) AS SELECT * FROM aion.\(table)")
    }
    for seed in 1...3 as ClosedRange<UInt64> { try await compare(server, database, seed: seed) }
    try await database.remove()
    await server.close()
  }

  private func compare(
    _ server: PostgresServer, _ database: PostgresProgram, seed: UInt64
  ) async throws {
    var generator = QueryGenerator(seed: seed)
    let queries = (0..<300).map { _ in generator.query() }
    let own = try await answers(
      queries, Psql(server: server, user: "root").target(), ["PGPASSWORD": "other"])
    let others = try await answers(queries, "host=\(database.host) user=postgres", [:])
    try #require(own.count == queries.count && others.count == queries.count)
    var answered = 0
    for (query, (own, other)) in zip(queries, zip(own, others)) {
      guard let own, let other else { continue }
      answered += 1
      #expect(own == other, "seed \(seed): \(query)")
    }
    #expect(answered > 250, "seed \(seed)")
  }
}
