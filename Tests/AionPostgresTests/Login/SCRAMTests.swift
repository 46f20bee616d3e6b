import AionMetadata
import AionModel
import AionPasswords
import AionPostgres
import AionSQL
import Testing

@Suite("SCRAM-SHA-256 as RFC 7677 has it")
struct SCRAMTests {
  private let salt = Base64.decode("W22ZaJ0SNY7soEsUEjb6gQ==") ?? []
  private let first = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO"
  private let nonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"
  private let last =
    "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
    + "p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="

  private func exchange(password: String = "pencil", binding: [UInt8]? = nil) -> SCRAMExchange {
    SCRAMExchange(SCRAMVerifier(password: password, salt: salt), nonce: nonce, binding: binding)
  }

  @Test("The example of the RFC")
  func example() throws {
    var exchange = exchange()
    #expect(
      try exchange.begin("SCRAM-SHA-256", first)
        == "r=rOprNGfwEbeRWgbNEkqO\(nonce),s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096")
    #expect(try exchange.finish(last) == "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=")
  }

  @Test("Another password, another nonce, another binding")
  func wrong() throws {
    var other = exchange(password: "Pencil")
    _ = try other.begin("SCRAM-SHA-256", first)
    #expect(try other.finish(last) == nil)
    var exchange = exchange()
    _ = try exchange.begin("SCRAM-SHA-256", first)
    #expect(throws: PostgresError.self) {
      try exchange.finish(last.replacing("r=rO", with: "r=rX"))
    }
    #expect(throws: PostgresError.self) {
      try exchange.finish(last.replacing("biws", with: "eSws"))
    }
  }

  @Test("A client that could bind and was kept from it is told")
  func downgrade() throws {
    var bindable = exchange(binding: [1, 2, 3])
    #expect(throws: PostgresError.self) {
      try bindable.begin("SCRAM-SHA-256", "y,,n=,r=abcdefghij")
    }
    var plain = exchange()
    #expect(try plain.begin("SCRAM-SHA-256", "y,,n=,r=abcdefghij").hasPrefix("r=abcdefghij"))
  }

  @Test("A verifier is kept in PostgreSQL's form, and nothing else is taken for one")
  func verifier() {
    let verifier = SCRAMVerifier(password: "pencil", salt: salt)
    #expect(verifier.hash.revealed.hasPrefix("SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$"))
    #expect(SCRAMVerifier(verifier.hash) == verifier)
    for text in ["", "md5c4ca4238a0b923820dcc509a6f75849b", "SCRAM-SHA-256$0:x$y:z"] {
      #expect(SCRAMVerifier(PasswordHash(text)) == nil)
    }
  }
}
