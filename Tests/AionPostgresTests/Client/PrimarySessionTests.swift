import AionPasswords
import AionPostgres
import AionSQL
import Testing

@Suite("A client's session")
struct PrimarySessionTests {
  private func session(
    password: String? = "secret", asksForTLS: Bool = false, needsTLS: Bool = false
  ) -> PrimarySession {
    var terms = PrimarySession.Terms(
      user: "anna", database: "postgres", password: password, nonce: "client-nonce")
    (terms.asksForTLS, terms.needsTLS) = (asksForTLS, needsTLS)
    return PrimarySession(terms)
  }

  private func bytes(_ messages: BackendMessage...) -> [UInt8] {
    var writer = MessageWriter()
    for message in messages { writer.write(message) }
    return writer.bytes
  }

  private func message(_ bytes: [UInt8], after startup: [UInt8]? = nil) throws -> FrontendMessage? {
    var decoder = FrontendDecoder()
    if let startup {
      decoder.append(startup)
      _ = try decoder.next()
    }
    decoder.append(bytes)
    return try decoder.next()
  }

  private let login: [BackendMessage] = [
    .authentication(.okay), .parameterStatus(name: "server_version", value: "15.18"),
    .backendKey(ProcessKey(process: 1, secret: 2)), .readyForQuery(.idle),
  ]

  @Test("A login and a statement, however the bytes are cut")
  func statement() throws {
    var session = session()
    guard case .startup(let startup) = try message(session.begin()) else {
      Issue.record("no startup message")
      return
    }
    #expect(startup["user"] == "anna" && startup["database"] == "postgres")
    let greeting = login.flatMap { bytes($0) }
    var steps: [PrimarySession.Step] = []
    for byte in greeting { steps += try session.receive([byte]) }
    #expect(steps == [.rows([["server_version", "15.18"]])])
    #expect(try message(session.query("SHOW jit"), after: session.begin()) == .query("SHOW jit"))
    let answer = bytes(
      .rowDescription([ResultColumn("a", .text), ResultColumn("b", .text)], formats: []),
      .notice(PostgresError("00000", "by the way")), .textRow(["ä", nil]), .textRow(["", "x"]),
      .commandComplete("SELECT 2"), .readyForQuery(.idle))
    #expect(try session.receive(answer) == [.rows([["ä", nil], ["", "x"]])])
  }

  @Test("A password is proven by both sides")
  func password() throws {
    let verifier = SCRAMVerifier(password: "secret", salt: [1, 2, 3])
    var exchange = SCRAMExchange(verifier, nonce: "server-nonce", binding: nil)
    var session = session()
    let startup = session.begin()
    let offer = try session.receive(bytes(.authentication(.mechanisms(exchange.mechanisms))))
    guard case .send(let first) = offer.first,
      case .authentication(let body) = try message(first, after: startup)
    else {
      Issue.record("no answer to the offer")
      return
    }
    let text = String(decoding: body, as: UTF8.self)
    #expect(text.hasPrefix("SCRAM-SHA-256\0") && text.hasSuffix("n,,n=,r=client-nonce"))
    let question = try exchange.begin("SCRAM-SHA-256", "n,,n=,r=client-nonce")
    let answer = try session.receive(bytes(.authentication(.continuation(question))))
    guard case .send(let last) = answer.first,
      case .authentication(let proof) = try message(last, after: startup)
    else {
      Issue.record("no proof")
      return
    }
    let signed = try exchange.finish(String(decoding: proof, as: UTF8.self))
    let signature = try #require(signed)
    var deceived = session
    #expect(try session.receive(bytes(.authentication(.final(signature)))).isEmpty)
    #expect(try session.receive(login.flatMap { bytes($0) }).count == 1)
    #expect(throws: ClientFault.self, "a server that lets in and proves nothing") {
      try deceived.receive(bytes(login[0]))
    }
  }

  @Test("TLS begins where the server has it, before anything is said")
  func protection() throws {
    var willing = session(asksForTLS: true)
    #expect(try message(willing.begin()) == .tlsRequest)
    let steps = try willing.receive(Array("S".utf8))
    guard steps.count == 2, steps[0] == .protect, case .send(let startup) = steps[1] else {
      Issue.record("\(steps)")
      return
    }
    guard case .startup = try message(startup) else {
      Issue.record("no startup message")
      return
    }
    var content = session(asksForTLS: true)
    _ = content.begin()
    #expect(try content.receive(Array("N".utf8)) == [.send(startup)])
    var strict = session(asksForTLS: true, needsTLS: true)
    _ = strict.begin()
    #expect(throws: ClientFault.self) { try strict.receive(Array("N".utf8)) }
    var injected = session(asksForTLS: true)
    _ = injected.begin()
    #expect(throws: ClientFault.malformed) { try injected.receive(Array("SR".utf8)) }
  }

  @Test("What a server asks for and does not get is said in words")
  func refusals() throws {
    func complaint(_ received: [UInt8], password: String? = "secret") -> String {
      var session = session(password: password)
      _ = session.begin()
      do throws(ClientFault) { return "\(try session.receive(received))" } catch {
        return "\(error)"
      }
    }
    let offer = bytes(.authentication(.mechanisms(["SCRAM-SHA-256"])))
    #expect(complaint(offer, password: nil).contains("give it by passfile or password"))
    let normalized = complaint(offer, password: "m²")
    #expect(normalized.contains("PostgreSQL normalizes") && !normalized.contains("m²"))
    #expect(complaint(offer, password: "pässwörd").contains("send"), "it goes as it is")
    let clear: [UInt8] = [UInt8(ascii: "R"), 0, 0, 0, 8, 0, 0, 0, 3]
    #expect(complaint(clear).contains("in clear text"))
    #expect(complaint(Array(clear.dropLast()) + [5]).contains("as MD5"))
    #expect(complaint(Array(clear.dropLast()) + [7]).contains("scram-sha-256"))
    let refused = PostgresError("28000", "no entry", detail: "For you.", hint: "Ask.")
    #expect(complaint(bytes(.error(refused.fatal))) == "no entry. For you. Ask.")
    #expect(complaint(Array("HTTP/1.1 400 Bad Request".utf8)).contains("PostgreSQL's protocol"))
  }
}
