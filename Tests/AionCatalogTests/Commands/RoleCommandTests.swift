import AionCatalog
import AionModel
import Testing

@Suite("Commands on roles")
struct RoleCommandTests {
  var machine = Machine()

  @Test("A role is created, replaced under any case of its name, and left alone when identical")
  mutating func upsert() throws {
    var role = ClusterRoleDescriptor(
      name: "Ada", canLogin: true, connectionLimit: 3,
      validUntil: WallTime(nanosecondsSince1970: 5),
      passwordHash: PasswordHash("SCRAM-SHA-256$4096:x"))
    #expect(try machine.bumps(of: .upsertRole(role)) == [.catalog, .state])
    #expect(machine.snapshot.role(named: "ADA") == role)
    #expect(try machine.bumps(of: .upsertRole(role)) == .nothing)
    role.name = "ada"
    role.isSuperuser = true
    #expect(try machine.bumps(of: .upsertRole(role)) == [.catalog, .state])
    #expect(machine.snapshot.roles() == [role])
  }

  @Test("A role without a name, with an over-long one or an over-long hash is refused")
  mutating func upsertRefused() {
    let long = String(repeating: "x", count: 64)
    #expect(
      machine.refusal(of: .upsertRole(.superuser(named: ""))) == .invalidName(.role, "", .empty))
    #expect(
      machine.refusal(of: .upsertRole(.superuser(named: long)))
        == .invalidName(.role, long, .tooLong(limit: 63)))
    let limit = Limits.passwordHashLength.bytes
    var role = ClusterRoleDescriptor(
      name: "a", passwordHash: PasswordHash(String(repeating: "x", count: limit + 1)))
    #expect(
      machine.refusal(of: .upsertRole(role))
        == .limitExceeded(.passwordHashLength, asked: limit + 1, allowed: limit))
    role.passwordHash = PasswordHash(String(repeating: "x", count: limit))
    #expect(throws: Never.self) { try machine.apply(.upsertRole(role)) }
  }

  @Test("A dropped role is gone; dropping one that is not there changes nothing")
  mutating func drop() throws {
    try machine.apply(.upsertRole(.superuser(named: "ada")))
    #expect(try machine.bumps(of: .dropRole(name: "ADA")) == [.catalog, .state])
    #expect(machine.snapshot.roles().isEmpty)
    #expect(try machine.bumps(of: .dropRole(name: "ada")) == .nothing)
    #expect(machine.refusal(of: .dropRole(name: "")) == .invalidName(.role, "", .empty))
  }
}

extension CommandRow {
  static let roles: [CommandRow] = [
    CommandRow(weight: 75) {
      .upsertRole(
        ClusterRoleDescriptor(
          name: $0.name(), canLogin: $0.oneIn(2), isSuperuser: $0.oneIn(4),
          inheritsPrivileges: $0.oneIn(2), connectionLimit: $0.limit(),
          validUntil: $0.oneIn(3) ? WallTime(nanosecondsSince1970: -1) : nil,
          passwordHash: $0.oneIn(2) ? PasswordHash("md5\($0.small(3))") : nil))
    }
    .sample(
      .upsertRole(.superuser(named: "ada")),
      #"upsert role "ada", login, superuser, createdb, createrole"#,
      #"{"kind":"upsertRole","name":"ada","canLogin":true,"isSuperuser":true,"#
        + #""canCreateDatabase":true,"canCreateRole":true,"inheritsPrivileges":true}"#
    )
    .sample(
      .upsertRole(
        ClusterRoleDescriptor(
          name: "bob", inheritsPrivileges: false, connectionLimit: .max,
          validUntil: WallTime(nanosecondsSince1970: 0), passwordHash: PasswordHash(secret))),
      #"upsert role "bob", noinherit, connection limit 4294967295, "#
        + "valid until 1970-01-01T00:00:00.000Z, password <redacted>",
      #"{"kind":"upsertRole","name":"bob","canLogin":false,"isSuperuser":false,"#
        + #""canCreateDatabase":false,"canCreateRole":false,"inheritsPrivileges":false,"#
        + #""connectionLimit":4294967295,"validUntil":"1970-01-01T00:00:00.000Z","#
        + #""passwordHash":"<redacted>"}"#),
    CommandRow(weight: 25) { .dropRole(name: $0.name()) }
      .sample(.dropRole(name: "ada"), #"drop role "ada""#, #"{"kind":"dropRole","name":"ada"}"#),
  ]
}
