import AionPostgres
import AionRPC
import ClusterRig
import Foundation
import Testing

@Suite("Sessions are checked again when the keys change", .timeLimit(.minutes(5)))
struct WithdrawalTests {
  private func checkEnds(_ client: inout RawClient, because words: String) async throws {
    let error = String(decoding: try await client.next("E"), as: UTF8.self)
    #expect(error.contains("57P01") && error.contains(words), "\(error)")
  }

  private func checkServed(_ client: inout RawClient) async throws {
    try await client.query("SHOW jit")
    #expect(try await client.next().letter == "T")
    _ = try await client.next("Z")
  }

  @Test("An anonymous session ends when anonymous clients get other rights")
  func anonymous() async throws {
    let server = try await PostgresServer.start(for: try MemorySource([]))
    var client = try await RawClient(to: server)
    _ = try await client.login()
    try server.renew(.plaintext(), .trustful)
    try await checkServed(&client)
    try server.renew(
      .plaintext(), AccessPolicy(anonymousRole: .reader, requiresReplicaCertificate: false))
    try await checkEnds(&client, because: "anonymous")
    await server.close()
  }

  @Test("A session ends when the authority of its certificate is removed")
  func authority() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let old = try DevelopmentCertificates(in: "\(folder)/old")
    let (own, eve) = (try old.replica("a"), try old.client("eve", .admin))
    let server = try await PostgresServer.start(for: try MemorySource([])) {
      $0.security = .tls(own)
    }
    var client = try await RawClient(to: server)
    try await client.protect(by: try eve.clientContext())
    _ = try await client.login()
    try server.renew(
      .tls(own), AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: true))
    try await checkServed(&client)
    try server.renew(.tls(try DevelopmentCertificates(in: "\(folder)/new").replica("a")), .trustful)
    try await checkEnds(&client, because: "was removed")
    await server.close()
  }
}
