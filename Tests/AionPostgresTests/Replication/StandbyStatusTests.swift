import AionPostgres
import AionRPC
import AionSQL
import Testing

@Suite("Followers say how far they are")
struct StandbyStatusTests {
  @Test(
    "A message that cannot be read ends the stream with a word, and not the connection",
    .timeLimit(.minutes(5)))
  func malformed() async throws {
    let server = try await PostgresServer.start(for: try MemorySource.sample())
    var client = try await RawClient(to: server)
    _ = try await client.login("replication\0database\0")
    try await client.query("CREATE_REPLICATION_SLOT s LOGICAL json")
    _ = try await client.next("Z")
    try await client.query("START_REPLICATION SLOT s LOGICAL 0/0")
    _ = try await client.next("W")
    try await client.send(Array("r\0\0\0".utf8), as: "d")
    let error = String(decoding: try await client.next("E"), as: UTF8.self)
    #expect(error.contains("a standby status update has 34 bytes, and this one 4"))
    _ = try await client.next("Z")
    #expect(server.slots.map(\.stream) == [nil])
    #expect(server.meters.sessionsFailed.value == 1)
    try await client.query("IDENTIFY_SYSTEM")
    _ = try await client.next("D")
    try await client.close()
    await server.close()
  }
}
