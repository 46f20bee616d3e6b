import AionPostgres
import AionRPC
import Testing

@Suite("A statement that runs is cancelled from another connection", .timeLimit(.minutes(5)))
struct CancelTests {
  @Test("By whoever knows its number and secret")
  func cancel() async throws {
    let server = try await PostgresServer.start(for: MemorySource.sample()) {
      $0.policy = AccessPolicy(anonymousRole: .admin, requiresReplicaCertificate: false)
    }
    var client = try await RawClient(to: server)
    let key = try await client.login()
    try await client.query(RawClient.endless)
    _ = try await client.next("T")
    let wrong = key.dropLast() + [key[key.count - 1] ^ 1]
    for key in [Array(wrong), key] { #expect(try await RawClient.cancel(key, on: server)) }
    let error = String(decoding: try await client.next("E"), as: UTF8.self)
    #expect(error.contains("C57014\0Mcanceling statement due to user request"))
    _ = try await client.next("Z")
    try await client.close()
    await server.close()
  }
}
