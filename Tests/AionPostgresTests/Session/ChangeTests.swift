import AionCatalog
import AionModel
import AionPasswords
import AionPostgres
import AionRPC
import AionSQL
import Foundation
import Testing

@Suite("Roles and databases are changed by those who may")
struct ChangeTests {
  private let source: MemorySource

  init() throws {
    source = try MemorySource([
      .role("anna", password: "secret"), .role("root", password: "other", isSuperuser: true),
      .createDatabase(CreateDatabaseRequest(name: "shop", owner: "anna"), createdAt: .epoch),
    ])
  }

  /// A role that logged in with its password.
  private func user(
    _ name: String, _ change: (inout ClusterRoleDescriptor) -> Void = { _ in }
  )
    throws -> SessionUser
  {
    var role = try #require(source.snapshot.role(named: name))
    change(&role)
    return SessionUser(role)
  }

  private func commands(_ text: String, by user: SessionUser) throws -> [Command] {
    guard case .change(let change)? = try Parser.statements(of: text).first else {
      Issue.record("\(text) changes nothing")
      return []
    }
    return try change.commands(in: source.snapshot, by: user, salt: [1, 2], now: .epoch)
  }

  private func refusal(_ text: String, by user: SessionUser) -> String? {
    do {
      _ = try commands(text, by: user)
      return nil
    } catch {
      return (error as? PostgresError)?.message
    }
  }

  @Test("A role may change its own password and nothing else")
  func ownPassword() throws {
    let anna = try user("anna")
    #expect(try commands("ALTER ROLE Anna PASSWORD 'x'", by: anna).count == 1)
    for (text, message) in [
      ("ALTER ROLE anna SUPERUSER", "permission denied to alter role"),
      ("ALTER ROLE anna PASSWORD 'x' SUPERUSER", "permission denied to alter role"),
      ("ALTER ROLE root PASSWORD 'x'", "permission denied to alter role"),
      ("CREATE ROLE bob", "permission denied to create role"),
      ("DROP ROLE root", "permission denied to drop role"),
    ] { #expect(refusal(text, by: anna) == message) }
  }

  @Test("Who took a name without showing its password cannot give it another one")
  func borrowedName() {
    let guest = SessionUser("root", as: .reader)
    #expect(
      refusal("ALTER ROLE root PASSWORD 'mine'", by: guest) == "permission denied to alter role")
  }

  @Test("A reader that takes the name of an owner cannot change the owner's database")
  func borrowedOwner() {
    let guest = SessionUser("anna", as: .reader)
    for text in ["DROP DATABASE shop", "ALTER DATABASE shop ALLOW_CONNECTIONS false"] {
      #expect(refusal(text, by: guest) == "must be owner of database shop", "\(text)")
    }
  }

  @Test(
    "CREATEROLE cannot log in as the owner of a database, also of a kept one",
    arguments: [false, true])
  func takenOwner(isDropped: Bool) throws {
    let ledger = CreateDatabaseRequest(name: "ledger", owner: "postgres")
    try source.apply(CommandBatch(.raiseFeatureLevel(to: .newest)))
    try source.apply(CommandBatch([.role("eve", password: "x"), .role("carl", password: "y")]))
    try source.apply(CommandBatch(.createDatabase(ledger, createdAt: .epoch)))
    let (eve, root) = (try user("eve") { $0.canCreateRole = true }, try user("root"))
    for name in isDropped ? ["shop", "ledger"] : [] {
      try source.apply(CommandBatch(try commands("DROP DATABASE \(name)", by: root)))
    }
    for text in ["CREATE ROLE Postgres LOGIN PASSWORD 'mine'", "ALTER ROLE anna PASSWORD 'mine'"] {
      #expect(refusal(text, by: eve)?.contains("the owner of a database") == true, "\(text)")
      #expect(refusal(text, by: root) == nil, "\(text)")
    }
    #expect(refusal("ALTER ROLE anna CONNECTION LIMIT 3", by: eve) == nil)
    #expect(refusal("ALTER ROLE carl PASSWORD 'reset'", by: eve) == nil)
  }

  @Test("CREATEROLE makes no superusers and touches none")
  func createRole() throws {
    let anna = try user("anna") { $0.canCreateRole = true }
    #expect(try commands("CREATE ROLE bob NOREPLICATION NOBYPASSRLS", by: anna).count == 1)
    for text in ["CREATE ROLE bob SUPERUSER", "ALTER ROLE root NOLOGIN", "DROP ROLE root"] {
      #expect(refusal(text, by: anna)?.hasPrefix("must be superuser") == true, "\(text)")
    }
  }

  @Test("A password is kept as a verifier, and one that comes as a verifier stays as it is")
  func passwords() throws {
    let root = try user("root")
    for password in ["secret", SCRAMVerifier(password: "x", salt: [7]).hash.revealed] {
      guard
        case .upsertRole(let role)? = try commands(
          "CREATE ROLE bob PASSWORD '\(password)'", by: root
        )
        .first, let hash = role.passwordHash
      else {
        Issue.record("no role")
        return
      }
      #expect(SCRAMVerifier(hash) != nil)
      #expect((hash.revealed == password) == password.hasPrefix("SCRAM"))
    }
    #expect(refusal("CREATE ROLE bob PASSWORD ''", by: root) == "an empty password lets nobody in")
  }

  @Test("A password that clients would normalize is refused, with what to do")
  func normalizedPasswords() throws {
    let root = try user("root")
    for password in [
      "pässwörd", "GRÖSSE ß ẞ", "İstanbul", "пароль", "密码", "5 €", "😀", "รหัสผ่าน", "पासवर्ड",
    ] {
      #expect(try commands("CREATE ROLE bob PASSWORD '\(password)'", by: root).count == 1)
    }
    for password in [
      "e\u{301}", "\u{FB01}", "m²", "a\u{A0}b", "a\u{1680}b", "a\u{1806}b", "\u{212A}",
      "\u{1100}\u{1161}", "\u{5D0}\u{5B4}\u{5B0}",
    ] {
      let refusal = refusal("CREATE ROLE bob PASSWORD '\(password)'", by: root)
      #expect(refusal?.contains("clients normalize") == true, "\(password)")
    }
  }

  @Test("What counts as normalized, no client changes")
  func normalizedScalars() {
    // The other planes are unassigned or for private use.
    for value in [UInt32(0x80)..<0x40000, 0xE0000..<0xF0000].joined() {
      guard let scalar = Unicode.Scalar(value) else { continue }
      let text = String(scalar)
      // The decomposition contains the scalars that may compose.
      for text in [text, text.decomposedStringWithCanonicalMapping] where text.isNormalized {
        let normal = text.precomposedStringWithCompatibilityMapping
        #expect(
          normal.unicodeScalars.elementsEqual(text.unicodeScalars),
          "U+\(String(value, radix: 16))")
      }
    }
  }

  @Test("A role that owns a database is not dropped")
  func droppedOwner() throws {
    let root = try user("root")
    let error = #expect(throws: PostgresError.self) { try commands("DROP ROLE Anna", by: root) }
    #expect(error?.sqlState == "2BP01" && error?.detail == "owner of database shop")
    try source.apply(CommandBatch(try commands("ALTER DATABASE shop OWNER TO root", by: root)))
    #expect(try commands("DROP ROLE anna", by: root) == [.dropUnusedRole(name: "anna")])
  }

  @Test("The owner of a database is a role, or the client itself")
  func unknownOwner() throws {
    let admin = SessionUser("admin", as: .admin)
    for text in ["CREATE DATABASE x OWNER nobody", "ALTER DATABASE shop OWNER TO nobody"] {
      let error = #expect(throws: PostgresError.self) { try commands(text, by: admin) }
      #expect(error?.sqlState == .undefinedObject, "\(text)")
    }
    let request = CreateDatabaseRequest(name: "x", owner: "admin")
    for owner in ["", "OWNER admin", "OWNER current_user"] {
      #expect(
        try commands("CREATE DATABASE x \(owner)", by: admin)
          == [.createDatabase(request, createdAt: .epoch)])
    }
  }

  @Test("A template with keys is rejected, because nothing would be copied")
  func template() throws {
    let shop = try #require(source.snapshot.database(named: "shop")).id
    try source.apply(CommandBatch(.putMetadata([1], value: [2], in: shop)))
    let error = #expect(throws: PostgresError.self) {
      try commands("CREATE DATABASE x TEMPLATE shop", by: try user("root"))
    }
    #expect(error?.sqlState == "0A000")
  }

  @Test("A database is its owner's to change")
  func databases() throws {
    let (anna, root) = (try user("anna"), try user("root"))
    let shop = try #require(source.snapshot.database(named: "shop")).id
    #expect(
      try commands("ALTER DATABASE shop WITH CONNECTION LIMIT 5 IS_TEMPLATE true", by: anna) == [
        .setDatabaseConnectionLimit(shop, to: 5), .setDatabaseIsTemplate(shop, to: true),
      ])
    #expect(
      try commands("ALTER DATABASE shop OWNER TO root", by: root)
        == [.setDatabaseOwner(shop, to: "root")])
    let rename = "ALTER DATABASE shop RENAME TO store"
    #expect(refusal(rename, by: anna) == "permission denied to rename database")
    #expect(
      try commands(rename, by: user("anna") { $0.canCreateDatabase = true })
        == [.renameDatabase(shop, to: "store")])
    #expect(
      refusal("CREATE DATABASE x ENCODING 'no'", by: root) == "no is not a valid encoding name")
    #expect(refusal("CREATE DATABASE x ENCODING 'iso-8859-1'", by: root) == nil)
    #expect(try commands("DROP DATABASE IF EXISTS nosuch", by: anna).isEmpty)
    #expect(refusal("CREATE DATABASE x", by: anna) == "permission denied to create database")
    let carl = SessionUser("carl", as: .reader)
    #expect(refusal("DROP DATABASE shop", by: carl) == "must be owner of database shop")
    var request = CreateDatabaseRequest(name: "x", owner: "anna")
    request.connectionLimit = 3
    #expect(
      try commands("CREATE DATABASE x WITH OWNER = anna CONNECTION LIMIT = 3", by: root)
        == [.createDatabase(request, createdAt: .epoch)])
    #expect(
      try commands("CREATE DATABASE x OWNER anna TEMPLATE template1 CONNECTION LIMIT 3", by: root)
        == [.createDatabase(request, createdAt: .epoch)])
  }
}
