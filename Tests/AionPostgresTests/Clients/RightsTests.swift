import AionCatalog
import AionModel
import AionPostgres
import AionRPC
import Testing

@Suite("A session has the rights that its role has now", .timeLimit(.minutes(2)))
struct RightsTests {
  private static let count = "SELECT count(*) FROM shards"
  private let source: MemorySource

  init() throws {
    source = try .sample()
    try source.apply(CommandBatch(.role("boss", password: "secret", isSuperuser: true)))
  }

  @Test("Rights that are taken or given hold at once, also in a transaction")
  func changed() async throws {
    let server = try await PostgresServer.start(for: source)
    var boss = try await RawClient(to: server, as: "boss", password: "secret")
    #expect(try await boss.ask("BEGIN ISOLATION LEVEL REPEATABLE READ; \(Self.count)") == "4")
    try source.apply(CommandBatch(.role("boss", password: "secret")))
    #expect(try await boss.ask("\(Self.count); COMMIT; \(Self.count)") == "0 0")
    #expect(try await boss.ask("DROP DATABASE shop") == "42501 must be owner of database shop")
    try source.apply(CommandBatch(.role("boss", password: "other", isSuperuser: true)))
    #expect(try await boss.ask(Self.count) == "4")
    #expect(try await boss.ask("DROP ROLE Boss") == "55006 current user cannot be dropped")
    await server.close()
  }

  @Test(
    "A dropped role has none, and gets none from a new role of its name", arguments: [false, true])
  func dropped(isMadeAgain: Bool) async throws {
    let server = try await PostgresServer.start(for: source)
    var boss = try await RawClient(to: server, as: "boss", password: "secret")
    try source.apply(CommandBatch(.dropRole(name: "Boss")))
    if isMadeAgain {
      try source.apply(CommandBatch(.role("boss", password: "other", isSuperuser: true)))
    }
    for text in ["DROP DATABASE shop", "ALTER ROLE boss PASSWORD 'mine'", Self.count] {
      #expect(try await boss.ask(text) == "42501 role \"boss\" of this session was dropped")
    }
    await server.close()
  }

  @Test("A session ends when the log no longer tells a new password from a new role")
  func compacted() async throws {
    let source = try MemorySource([.role("anna", password: "secret")], kept: 1)
    let server = try await PostgresServer.start(for: source)
    var anna = try await RawClient(to: server, as: "anna", password: "secret")
    for name in ["anna", "bob", "carl"] {
      try source.apply(CommandBatch(.role(name, password: "other")))
    }
    #expect(try await anna.ask(Self.count).hasPrefix("28000"))
    await server.close()
  }

  @Test("A role that is no superuser any more follows no changes")
  func following() async throws {
    let server = try await PostgresServer.start(for: source)
    let replication = "replication\0database\0"
    var boss = try await RawClient(to: server, as: "boss", password: "secret", replication)
    var other = try await RawClient(to: server, as: "boss", password: "secret", replication)
    try await boss.ask("CREATE_REPLICATION_SLOT s LOGICAL json")
    try await boss.query("START_REPLICATION SLOT s LOGICAL 0/0")
    _ = try await boss.next("W")
    try source.apply(CommandBatch(.role("boss", password: "secret")))
    let refusal = "42501 must be superuser to follow the control plane"
    #expect(try await boss.answer() == refusal)
    #expect(try await other.ask("DROP_REPLICATION_SLOT s") == refusal)
    await server.close()
  }
}
