import AionCatalog
import AionModel
import AionPasswords
import AionPostgres
import AionRPC
import AionSQL
import Crypto
import Foundation
import Testing

@Suite("Who is let in")
struct LoginTests {
  private static let now = WallTime(nanosecondsSince1970: 1_800_000_000_000_000_000)

  private func login(
    _ name: String, in source: MemorySource, anonymous: ClientRole? = nil,
    certificate: ClientRole? = nil
  ) -> Login {
    Login(
      name, in: source.snapshot,
      Login.Terms(
        certificateRole: certificate, anonymousRole: anonymous, now: Self.now, nonce: "server"))
  }

  /// The outcome of a login with this password.
  private func attempt(
    _ name: String, _ password: String, in source: MemorySource
  ) throws -> Login.Step {
    var login = login(name, in: source)
    guard case .ask(.authentication(.mechanisms(["SCRAM-SHA-256"]))) = try login.begin() else {
      throw Unexpected()
    }
    let bare = "n=,r=client-nonce"
    var message = Array("SCRAM-SHA-256".utf8) + [0, 0, 0, 0, UInt8(bare.utf8.count + 3)]
    message += Array("n,,\(bare)".utf8)
    guard case .ask(.authentication(.continuation(let answer))) = try login.handle(message) else {
      throw Unexpected()
    }
    return try login.handle(Array(try Self.proof(password, bare, answer).utf8))
  }

  private struct Unexpected: Error {}

  /// The client's side of RFC 5802.
  private static func proof(_ password: String, _ bare: String, _ answer: String) throws -> String {
    let fields = answer.split(separator: ",")
    let salt = try #require(Base64.decode(fields[1].dropFirst(2)))
    func code(_ message: some Sequence<UInt8>, _ key: some Sequence<UInt8>) -> [UInt8] {
      Array(HMAC<SHA256>.authenticationCode(for: Array(message), using: .init(data: Array(key))))
    }
    var round = code(salt + [0, 0, 0, 1], password.utf8)
    var salted = round
    for _ in 1..<4_096 {
      round = code(round, password.utf8)
      salted = zip(salted, round).map { $0 ^ $1 }
    }
    let key = code("Client Key".utf8, salted)
    let withoutProof = "c=biws,\(fields[0])"
    let signature = code("\(bare),\(answer),\(withoutProof)".utf8, SHA256.hash(data: key))
    return "\(withoutProof),p=\(Base64.encode(zip(key, signature).map { $0 ^ $1 }))"
  }

  @Test("A role with its password; a superuser reads everything")
  func password() throws {
    let source = try MemorySource([
      .role("anna", password: "secret"), .role("root", password: "other", isSuperuser: true),
    ])
    guard case .admit(let anna, _) = try attempt("anna", "secret", in: source),
      case .admit(let root, _) = try attempt("ROOT", "other", in: source)
    else { throw Unexpected() }
    #expect(anna.reading == .owned && !anna.mayChangeRoles)
    #expect(root.name == "root" && root.reading == .everything && root.mayChangeRoles)
  }

  @Test("A wrong password and an unknown role look alike, and so does a password that expired")
  func wrong() throws {
    let source = try MemorySource([
      .role("anna", password: "secret"), .role("none", password: nil),
      .role("late", password: "secret", until: Self.now),
    ])
    for (name, password) in [("anna", "Secret"), ("nobody", "x"), ("none", ""), ("late", "secret")]
    {
      let error = #expect(throws: PostgresError.self) { try attempt(name, password, in: source) }
      #expect(error?.sqlState == .invalidPassword)
      #expect(error?.message == "password authentication failed for user \"\(name)\"")
    }
  }

  @Test("A wrong password and an unknown role go through the same steps and checks")
  func sameSteps() throws {
    // As long as the salts that the server makes.
    let verifier = SCRAMVerifier(password: "secret", salt: Array(repeating: 7, count: 16))
    let source = try MemorySource([
      .upsertRole(ClusterRoleDescriptor(name: "anna", canLogin: true, passwordHash: verifier.hash))
    ])
    let first = Array("SCRAM-SHA-256".utf8) + [0, 0, 0, 0, 15] + Array("n,,n=,r=abcdefg".utf8)
    let proof = Base64.encode([UInt8](repeating: 0, count: 32))
    // Each passes one more check; the last one fails only when the proof has been computed.
    let endings: [(message: String, state: SQLState)] = [
      ("c=eSws,r=other,p=\(proof)", .invalidAuthorization),
      ("c=biws,r=other,p=\(proof)", .protocolViolation),
      ("c=biws,r=abcdefgserver,p=\(proof)", .invalidPassword),
    ]
    for name in ["anna", "nobody"] {
      var login = login(name, in: source)
      #expect(try login.begin() == .ask(.authentication(.mechanisms(["SCRAM-SHA-256"]))))
      guard case .ask(.authentication(.continuation(let text))) = try login.handle(first) else {
        throw Unexpected()
      }
      let fields = text.split(separator: ",")
      try #require(fields.count == 3)
      #expect(fields[0] == "r=abcdefgserver" && fields[2] == "i=4096", "\(name)")
      #expect(Base64.decode(fields[1].dropFirst(2))?.count == 16, "\(name)")
      for ending in endings {
        var login = login
        let error = #expect(throws: PostgresError.self) {
          try login.handle(Array(ending.message.utf8))
        }
        #expect(error?.sqlState == ending.state, "\(name)")
        #expect(error?.detail == nil && error?.hint == nil, "\(name)")
      }
    }
  }

  @Test("An unknown role has the same salt whenever it is asked for")
  func salt() throws {
    let source = try MemorySource([.role("anna", password: "secret")])
    let salts = try ["x", "x", "y"].map { name -> Substring in
      var login = login(name, in: source)
      _ = try login.begin()
      let first = Array("SCRAM-SHA-256".utf8) + [0, 0, 0, 0, 15] + Array("n,,n=,r=abcdefg".utf8)
      guard case .ask(.authentication(.continuation(let text))) = try login.handle(first) else {
        throw Unexpected()
      }
      return text.split(separator: ",")[1]
    }
    #expect(salts[0] == salts[1])
    #expect(salts[0] != salts[2])
  }

  @Test("A role that may not log in is told so once it has shown its password")
  func noLogin() throws {
    let source = try MemorySource([.role("group", password: "secret", canLogin: false)])
    let error = #expect(throws: PostgresError.self) { try attempt("group", "secret", in: source) }
    #expect(error?.sqlState == .invalidAuthorization)
  }

  @Test("Where anonymous clients are let in, a name without a password is enough")
  func anonymous() throws {
    let source = try MemorySource([.role("anna", password: "secret")])
    var reader = login("somebody", in: source, anonymous: .reader)
    guard case .admit(let user, _) = try reader.begin() else { throw Unexpected() }
    #expect(user.reading == .everything && !user.mayChangeRoles)
    var anna = login("anna", in: source, anonymous: .admin)
    guard case .ask = try anna.begin() else { throw Unexpected() }
    var holder = login("anna", in: source, certificate: .writer)
    guard case .admit(let writer, _) = try holder.begin() else { throw Unexpected() }
    #expect(writer.mayChangeRoles)
  }
}
