import AionRPC
import TestSupport
import Testing

@Suite("The chain of a certificate", .needs("openssl"), .timeLimit(.minutes(5)))
struct ChainTests {
  private let files: TestCertificates

  init() throws { files = try TestCertificates() }

  private func chain(_ name: String, trusting authority: String) throws -> CertificateChain {
    try Authorities(file: files.path(authority)).chain(ofFile: files.path(name))
  }

  @Test(
    "It ends with the certificate that expires first",
    arguments: [([1, 5, 9], "root"), ([5, 1, 9], "middle"), ([9, 5, 1], "leaf")])
  func firstToExpire(days: [Int], name: String) async throws {
    try await files.shell(
      """
      cp ca.key root.key
      openssl req -x509 -key root.key -subj /CN=root -days \(days[0]) -out root.pem
      issue middle root \(days[1]) basicConstraints=CA:TRUE
      issue leaf middle \(days[2]) subjectAltName=URI:aion:replica
      cat leaf.pem middle.pem >shown.pem; cat root.pem middle.pem >trusted.pem
      """)
    for (leaf, authority) in [("shown.pem", "root.pem"), ("leaf.pem", "trusted.pem")] {
      let chain = try chain(leaf, trusting: authority)
      #expect(chain.firstToExpire.name == name && chain.isTrusted)
    }
    #expect(try !chain("shown.pem", trusting: "ca.pem").isTrusted)
  }

  @Test("An expired authority of the same name is no part of it, nor one that was prolonged")
  func formerAuthorities() async throws {
    let past = ["--directory", files.path("past"), "--not-before", "2020-01-01", "--days", "1"]
    try #require(try await Program.aionctl(["certs", "ca"] + past).exitCode == 0)
    let other = try files.replica("other")
    try await files.shell(
      """
      issue leaf past/ca 9 subjectAltName=IP:127.0.0.1,URI:aion:replica
      openssl x509 -in past/ca.pem -signkey past/ca.key -days 30 -out prolonged.pem
      cat past/ca.pem ca.pem >both.pem; cat both.pem prolonged.pem >all.pem
      """)
    #expect(try chain("replica-other.pem", trusting: "both.pem").firstToExpire.name == "other")
    #expect(try chain("leaf.pem", trusting: "both.pem").firstToExpire.name != "leaf")
    #expect(try chain("leaf.pem", trusting: "all.pem").firstToExpire.name == "leaf")

    // The TLS library agrees.
    guard case .tls(var client) = other else { return }
    client.authority = files.path("all.pem")
    let endpoint = try await Endpoint.start(for: TestHost(1)) {
      $0.security = .tls(TLSFiles(identity: files.identity("leaf"), authority: client.authority))
    }
    _ = try await ClientConnection.open(to: endpoint.address, as: "x", security: .tls(client))
    await endpoint.close()
  }
}
