import AionModel
import AionRPC
import TestSupport
import Testing

@Suite("Open connections are checked again when the keys change", .timeLimit(.minutes(5)))
struct WithdrawalTests {
  /// Two authorities of the same name. `both.pem` of the new one has both.
  private let old: TestCertificates
  private let new: TestCertificates
  private let strict = AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: true)

  init() async throws {
    (old, new) = (try TestCertificates(), try TestCertificates())
    _ = try new.replica("node-2")
    try await new.shell("cat '\(old.path("ca.pem"))' ca.pem >both.pem")
  }

  private func files(
    _ name: String, of issuer: TestCertificates, trusting authority: String = "both.pem"
  ) -> TransportSecurity {
    .tls(TLSFiles(identity: issuer.identity(name), authority: new.path(authority)))
  }

  private func server(trusting authority: String) -> TransportSecurity {
    files("replica-node-2", of: new, trusting: authority)
  }

  private func start(_ id: ReplicaID, _ security: TransportSecurity) async throws -> Endpoint {
    try await Endpoint.start(for: TestHost(id)) { ($0.security, $0.policy) = (security, strict) }
  }

  private func checkServed(_ client: ClientConnection) async throws {
    #expect(try await client.call(Request([5], timeout: .seconds(60))) == [5])
  }

  @Test("A token that is gone or has another role loses its connections, and no other does")
  func tokens() async throws {
    func policy(_ roles: [String: ClientRole], anonymous: ClientRole?) -> AccessPolicy {
      AccessPolicy(
        tokens: roles.map { AccessToken($0, role: $1) }, anonymousRole: anonymous,
        requiresReplicaCertificate: false)
    }
    let roles: [String: ClientRole] = ["leaked": .admin, "demoted": .admin, "kept": .admin]
    let endpoint = try await Endpoint.start(for: TestHost(2)) {
      $0.policy = policy(roles, anonymous: .writer)
    }
    var clients: [ClientConnection] = []
    for token in ["kept", "leaked", "demoted", nil] {
      clients.append(try await ClientConnection.open(to: endpoint.address, as: "x", token: token))
    }
    try endpoint.renew(
      .plaintext(), policy(["demoted": .reader, "kept": .admin], anonymous: .reader))
    for client in clients.dropFirst() { try await until { !client.isOpen } }
    try await checkServed(clients[0])
    await endpoint.close()
  }

  @Test("Clients of a removed authority lose their connections, and those of the other stay")
  func authority() async throws {
    _ = (try old.client("eve", .admin), try new.client("anna", .admin))
    let endpoint = try await start(2, server(trusting: "both.pem"))
    let eve = try await ClientConnection.open(
      to: endpoint.address, as: "x", security: files("client-eve", of: old))
    let anna = try await ClientConnection.open(
      to: endpoint.address, as: "x", security: files("client-anna", of: new))
    let before = endpoint.keys
    try endpoint.renew(server(trusting: "both.pem"), strict)
    try await checkServed(eve)
    #expect(!endpoint.keys.distrustMore(than: before))
    try endpoint.renew(server(trusting: "ca.pem"), strict)
    try await until { !eve.isOpen }
    try await checkServed(anna)
    #expect(endpoint.keys.distrustMore(than: before))
    await endpoint.close()
  }

  @Test(
    "So does a client of an intermediate authority", .needs("openssl"), arguments: [false, true])
  func intermediate(isInTrustFile: Bool) async throws {
    try await old.shell(
      """
      cp ca.key root.key; openssl req -x509 -key root.key -subj /CN=root -out root.pem
      issue middle root 9 basicConstraints=CA:TRUE
      issue eve middle 9 subjectAltName=URI:aion:admin
      cat middle.pem >>eve.pem
      """)
    let middle = isInTrustFile ? "'\(old.path("middle.pem"))'" : ""
    try await new.shell(
      "cat ca.pem \(middle) >without.pem; cat without.pem '\(old.path("root.pem"))' >with.pem")
    let endpoint = try await start(2, server(trusting: "with.pem"))
    let eve = try await ClientConnection.open(
      to: endpoint.address, as: "x", security: files("eve", of: old))
    try endpoint.renew(server(trusting: "with.pem"), strict)
    try await checkServed(eve)
    try endpoint.renew(server(trusting: "without.pem"), strict)
    try await until { !eve.isOpen }
    await endpoint.close()
  }

  @Test("A member of a removed authority is neither heard nor sent anything")
  func members() async throws {
    _ = try old.replica("node-1")
    let former = try await start(1, files("replica-node-1", of: old))
    let kept = try await start(2, server(trusting: "both.pem"))
    former.connect(to: 2, at: kept.address)
    kept.connect(to: 1, at: former.address)
    try await former.untilConnected(to: 2)
    try await kept.untilConnected(to: 1)
    try kept.renew(server(trusting: "ca.pem"), strict)
    _ = try await former.untilNot(connectedTo: 2)
    _ = try await kept.untilNot(connectedTo: 1)
    await former.close()
    await kept.close()
  }

  @Test("An expired certificate ends a client's connection; a member's holds its group together")
  func expired() throws {
    _ = try new.client("anna", .admin)
    let keys = try Keyring(server(trusting: "ca.pem"), strict).current
    func check(_ name: String) throws {
      let certificate = try Certificate(file: new.path(name))
      try keys.check(
        certificate, verifiedBy: keys.authorities, at: WallTime(nanosecondsSince1970: .max))
    }
    try check("replica-node-2.pem")
    #expect(throws: HelloRefusal.self) { try check("client-anna.pem") }
  }

  @Test("A token that stands twice is named by its lines, and relays only if it ends as an admin's")
  func repeatedToken() {
    var policy = strict
    policy.tokens = [AccessToken("one", role: .admin), AccessToken("two", role: .admin)]
    #expect(policy.warningOfRepeatedToken == nil)
    #expect(policy.adminTokens == ["one", "two"])
    policy.tokens.append(AccessToken("one", role: .reader))
    #expect(policy.warningOfRepeatedToken?.hasPrefix("lines 1 and 3 ") == true)
    #expect(policy.adminTokens == ["two"])
  }
}
