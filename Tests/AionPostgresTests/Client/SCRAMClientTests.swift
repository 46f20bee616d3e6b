import AionPasswords
import AionPostgres
import AionSQL
import Testing

@Suite("The client's side of SCRAM-SHA-256")
struct SCRAMClientTests {
  private let verifier = SCRAMVerifier(password: "secret", salt: Array("salt".utf8))

  /// The mechanism, and which side accepted the other's proof.
  private func exchange(
    password: String = "secret", client: [UInt8]?, server: [UInt8]?, offer: [String]? = nil
  ) throws -> String {
    var exchange = SCRAMExchange(verifier, nonce: "of the server", binding: server)
    let own = SCRAMClient(
      password: password, mechanisms: offer ?? exchange.mechanisms, nonce: "of-the-client",
      binding: client)
    var side = try #require(own)
    let question = try exchange.begin(side.mechanism, side.firstMessage)
    let proof = side.answer(to: question)
    let answer = try exchange.finish(try #require(proof))
    let words = [
      side.mechanism, answer == nil ? "refused" : "let in",
      side.isProof(answer ?? "") ? "proven" : "unproven",
    ]
    return words.joined(separator: ", ")
  }

  @Test("It binds the login to the certificate where both sides can")
  func binding() throws {
    let bound = try exchange(client: [1, 2], server: [1, 2])
    #expect(bound == "SCRAM-SHA-256-PLUS, let in, proven")
    for (client, server) in [(nil, nil), (nil, [1]), ([1], nil)] as [([UInt8]?, [UInt8]?)] {
      #expect(try exchange(client: client, server: server) == "SCRAM-SHA-256, let in, proven")
    }
    #expect(throws: PostgresError.self, "a certificate of somebody between them") {
      try exchange(client: [1, 2], server: [3, 4])
    }
    #expect(throws: PostgresError.self, "somebody removed the stronger mechanism") {
      try exchange(client: [1], server: [1], offer: ["SCRAM-SHA-256"])
    }
  }

  @Test("Neither side believes the other without the password")
  func password() throws {
    let wrong = try exchange(password: "Secret", client: nil, server: nil)
    #expect(wrong == "SCRAM-SHA-256, refused, unproven")
    let client = SCRAMClient(
      password: "secret", mechanisms: ["SCRAM-SHA-256"], nonce: "abc", binding: nil)
    #expect(client?.isProof("v=") == false, "before anything was proven")
  }

  @Test(
    "It answers no server that does not keep to the protocol",
    arguments: [
      "", "r=abc,s=c2FsdA==,i=4096", "r=xyzdef,s=c2FsdA==,i=4096", "r=abcdef,s=!,i=4096",
      "r=abcdef,s=c2FsdA==,i=0", "r=abcdef,s=c2FsdA==,i=1000000000", "e=unknown-user",
    ])
  func malformed(message: String) {
    var client = SCRAMClient(
      password: "secret", mechanisms: ["SCRAM-SHA-256"], nonce: "abc", binding: nil)
    #expect(client?.answer(to: message) == nil)
  }

  @Test("Too many iterations are named as the reason")
  func iterations() {
    #expect(
      "\(SCRAMClient.fault(in: "r=abcdef,s=c2FsdA==,i=600000"))".contains("limit here is 100000"))
    #expect(SCRAMClient.fault(in: "e=unknown-user") == .malformed)
  }

  @Test("There is no client for other mechanisms")
  func unknown() {
    let client = SCRAMClient(password: "", mechanisms: ["OAUTHBEARER"], nonce: "a", binding: nil)
    #expect(client == nil)
  }
}
