import AionModel
import AionRPC
import ClusterRig
import Foundation
import Testing

@Suite("Changed TLS files take effect by themselves", .timeLimit(.minutes(5)))
struct CredentialFilesTests {
  private let authority: TestCertificates
  private let security: TransportSecurity
  private let policy = AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: true)

  init() throws {
    authority = try TestCertificates()
    var own = try authority.certificates.replica("node-2")
    own.revoked = authority.path("revoked.txt")
    security = .tls(own)
    _ = try authority.certificates.replica("next")
  }

  /// Two looks, of which the first must only see a change.
  private func settle(_ files: CredentialFiles, into keyring: Keyring) -> CredentialFiles.Look {
    #expect(files.look(at: .now, applying: keyring.renew) == .changing)
    return files.look(at: .now, applying: keyring.renew)
  }

  private func refusal(_ look: CredentialFiles.Look) -> String {
    if case .refused(let reason) = look { reason } else { "\(look)" }
  }

  @Test(
    "Files that do not belong together are refused until they do",
    arguments: [
      ("cp next.pem replica-node-2.pem", "does the key belong"),
      ("head -c 200 next.pem >replica-node-2.pem", "no certificate"),
      (": >replica-node-2.key", "no key"), ("rm revoked.txt", "cannot be read"),
      ("cp next.pem ca.pem", "is not from a CA"),
    ])
  func broken(change: String, reason: String) async throws {
    let (files, keyring) = (CredentialFiles(security, policy), try Keyring(security, policy))
    #expect(files.look(at: .now, applying: keyring.renew) == .inForce)
    let before = keyring.server
    try await authority.shell("cp ca.pem ca.kept; cp replica-next.pem next.pem; \(change)")
    #expect(refusal(settle(files, into: keyring)).contains(reason))
    #expect(keyring.server === before)
    try await authority.shell(
      "cp ca.kept ca.pem; : >revoked.txt; "
        + "for x in pem key; do cp replica-next.$x replica-node-2.$x; done"
    )
    #expect(settle(files, into: keyring) == .inForce)
    #expect(keyring.server !== before)
  }

  @Test("A certificate that is not valid yet waits for its time")
  func early() async throws {
    let (files, keyring) = (CredentialFiles(security, policy), try Keyring(security, policy))
    try await authority.shell("for x in pem key; do cp replica-next.$x replica-node-2.$x; done")
    _ = files.look(at: .epoch, applying: keyring.renew)
    #expect(refusal(files.look(at: .epoch, applying: keyring.renew)).contains("valid only from"))
    #expect(files.look(at: .now, applying: keyring.renew) == .inForce)
  }

  @Test("The list follows its file, and keeps the tokens and the numbers that the program has set")
  func revoking() async throws {
    let (files, keyring) = (CredentialFiles(security, policy), try Keyring(security, policy))
    var own = policy
    own.tokens = [AccessToken("new", role: .reader)]
    own.revoked = try RevocationList(text: "AA")
    try files.renew(security, own, applying: keyring.renew)
    for serial in ["BB", "CC"] {
      try await authority.shell("echo \(serial) >revoked.txt")
      #expect(settle(files, into: keyring) == .inForce)
      #expect(keyring.policy.revoked == (try RevocationList(text: "AA\n\(serial)")))
      #expect(keyring.policy.tokens.count == 1)
    }
  }

  @Test("A client shows its last usable pair while its files do not match")
  func client() async throws {
    let endpoint = try await Endpoint.start(for: TestHost(2)) {
      $0.security = security
      $0.policy = policy
    }
    let anna = try authority.client("anna", .reader)
    _ = try authority.client("bert", .writer)
    func role() async throws -> ClientRole? {
      try await ClientConnection.open(to: endpoint.address, as: "x", security: anna).welcome.role
    }
    #expect(try await role() == .reader)
    try await authority.shell("cp client-bert.pem client-anna.pem")
    #expect(try await role() == .reader)
    try await authority.shell("cp client-bert.key client-anna.key")
    #expect(try await role() == .writer)
    await endpoint.close()
  }
}
