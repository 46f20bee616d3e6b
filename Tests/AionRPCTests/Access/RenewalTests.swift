import AionModel
import AionRPC
import Testing

@Suite("Certificates change while a process runs", .timeLimit(.minutes(5)))
struct RenewalTests {
  private let authority: TestCertificates
  private let server: TransportSecurity
  private let policy = AccessPolicy(anonymousRole: nil, requiresReplicaCertificate: true)

  init() throws {
    authority = try TestCertificates()
    server = try authority.replica("node-2")
  }

  private func start(
    _ host: TestHost, _ security: TransportSecurity
  ) async throws -> Endpoint {
    try await Endpoint.start(for: host) {
      $0.security = security
      $0.policy = policy
    }
  }

  private func revoking(_ securities: TransportSecurity...) throws -> AccessPolicy {
    var policy = policy
    for case .tls(let files) in securities {
      let file = try #require(files.identity).certificate
      policy.revoked.insert(try Certificate(file: file).serial)
    }
    return policy
  }

  private func call(_ client: ClientConnection) async throws {
    #expect(try await client.call(Request([5], timeout: .seconds(60))) == [5])
  }

  @Test("New connections see the new certificate, and those of the former authority end")
  func renewed() async throws {
    let endpoint = try await start(TestHost(2), server)
    let old = try authority.client("old", .reader)
    let before = try await ClientConnection.open(to: endpoint.address, as: "x", security: old)
    let other = try TestCertificates()
    try endpoint.renew(try other.replica("node-2"), policy)
    try await until { !before.isOpen }
    let new = try other.client("new", .writer)
    let after = try await ClientConnection.open(to: endpoint.address, as: "x", security: new)
    try await call(after)
    // Neither side trusts the other's certificate any more.
    await #expect(throws: ConnectionEnd.self) {
      _ = try await ClientConnection.open(to: endpoint.address, as: "x", security: old)
    }
    await endpoint.close()
  }

  @Test("Unusable files change nothing, and TLS stays on")
  func useless() async throws {
    let endpoint = try await start(TestHost(2), server)
    guard case .tls(var files) = server else { return }
    files.authority = "/nowhere"
    #expect(throws: TLSFault.notACertificate(file: "/nowhere")) {
      try endpoint.renew(.tls(files), policy)
    }
    #expect(throws: TLSFault.protectionChanged) { try endpoint.renew(.plaintext(), policy) }
    let security = try authority.client("anna", .reader)
    let client = try await ClientConnection.open(
      to: endpoint.address, as: "x", security: security)
    try await call(client)
    await endpoint.close()
  }

  @Test("Holders of a revoked certificate are disconnected and refused, and no others")
  func revoked() async throws {
    let endpoint = try await start(TestHost(2), server)
    let (anna, bert) = (try authority.client("anna", .admin), try authority.client("bert", .reader))
    let first = try await ClientConnection.open(to: endpoint.address, as: "x", security: anna)
    let second = try await ClientConnection.open(to: endpoint.address, as: "x", security: bert)
    try endpoint.renew(server, try revoking(anna))
    try await until { !first.isOpen }
    try await call(second)
    let end = await #expect(throws: ConnectionEnd.self) {
      _ = try await ClientConnection.open(to: endpoint.address, as: "x", security: anna)
    }
    guard case .refused(.unauthenticated(let text)) = end else {
      Issue.record("\(end as Any)")
      return
    }
    #expect(text.contains("client admin") && text.contains("was revoked"), "\(text)")
    let again = try await ClientConnection.open(to: endpoint.address, as: "x", security: bert)
    try await call(again)
    await endpoint.close()
  }

  @Test("A member with a revoked certificate is neither accepted nor sent anything")
  func revokedReplica() async throws {
    let own = try authority.replica("node-1")
    let (from, to) = (try await start(TestHost(1), own), try await start(TestHost(2), server))
    from.connect(to: 2, at: to.address)
    try await from.untilConnected(to: 2)
    try from.renew(own, try revoking(server))
    guard case .tls(let text) = try await from.untilNot(connectedTo: 2) else {
      Issue.record("\(from.standings)")
      return
    }
    #expect(text.contains("replica node-2") && text.contains("was revoked"), "\(text)")
    try from.renew(own, policy)
    try await from.untilConnected(to: 2)
    try to.renew(server, try revoking(own))
    guard case .refused(.unauthenticated) = try await from.untilNot(connectedTo: 2) else {
      Issue.record("\(from.standings)")
      return
    }
    await from.close()
    await to.close()
  }

  @Test("A list is read in the forms that people and OpenSSL write, and no others")
  func list() throws {
    let list = try RevocationList(text: "# gone\n\n00:ab:01 anna, client\n  FF\r\n")
    #expect(list.serials.count == 2)
    #expect(list.contains(try #require(CertificateSerial("AB01"))))
    #expect(list.contains(try #require(CertificateSerial("0ff"))))
    let fault = #expect(throws: RevocationFault.self) { try RevocationList(text: "AB\nanna\n") }
    #expect(fault?.line == 2 && fault?.text == "anna")
    #expect(CertificateSerial("") == nil && CertificateSerial("12 34") == nil)
    #expect(CertificateSerial(String(repeating: "A", count: 41)) == nil)
  }

  @Test("A long serial number counts in decimal too; a short one would be another certificate's")
  func decimal() throws {
    let list = try RevocationList(text: "170141183460469231731687303715884105727\n4097\n")
    #expect(list.contains(try #require(CertificateSerial("7" + String(repeating: "F", count: 31)))))
    #expect(list.contains(try #require(CertificateSerial("4097"))))
    #expect(!list.contains(try #require(CertificateSerial("1001"))))
  }

  @Test("A list may have any line ends; `serial=2002` is a serial number")
  func savedElsewhere() throws {
    let lines = ["# believed no more", "serial=2002\tanna", "0x2003 ", "20:04", "\u{FEFF}2005"]
    for end in ["\n", "\r\n", "\r"] {
      let list = try RevocationList(text: lines.joined(separator: end))
      let expected = ["2002", "2003", "2004", "2005"].compactMap { CertificateSerial($0) }
      #expect(list.serials == Set(expected), "\(end.debugDescription)")
    }
    let fault = #expect(throws: RevocationFault.self) {
      try RevocationList(text: "AB\r\nserial=\r\n")
    }
    #expect(fault?.line == 2 && fault?.text == "serial=")
    let nul = #expect(throws: RevocationFault.self) { try RevocationList(text: "AB\nC\u{0}") }
    #expect(nul?.description == "line 2: a NUL character; save the file as UTF-8")
    #expect(
      throws: TLSFault.self, "a file without an end is not read to it"
    ) { try RevocationList(file: "/dev/zero") }
  }
}

extension Endpoint {
  /// Waits until there is no connection to a member because of the new certificates. That the
  /// earlier connection has ended is not enough.
  func untilNot(connectedTo peer: ReplicaID) async throws -> ConnectionEnd {
    try await until(found: {
      guard let standing = standings.first(where: { $0.replica == peer }), !standing.isConnected
      else { return nil }
      switch standing.lastEnd {
      case .closed, .network: return nil
      default: return standing.lastEnd
      }
    })
  }
}
