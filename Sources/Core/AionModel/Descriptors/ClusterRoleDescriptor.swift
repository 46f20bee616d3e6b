/// A role of the cluster, modelled on PostgreSQL's `pg_authid`.
public struct ClusterRoleDescriptor: Hashable, Sendable, Codable {
  /// Unique in the cluster, ignoring ASCII case.
  public var name: String
  /// Whether clients can connect as this role (`rolcanlogin`).
  public var canLogin: Bool
  /// Whether the role has all rights (`rolsuper`).
  public var isSuperuser: Bool
  /// Whether the role may create databases (`rolcreatedb`).
  public var canCreateDatabase: Bool
  /// Whether the role may create and change other roles (`rolcreaterole`).
  public var canCreateRole: Bool
  /// Whether the role has the rights of the roles that it is a member of (`rolinherit`).
  public var inheritsPrivileges: Bool
  /// The limit on concurrent connections; nil: no limit.
  public var connectionLimit: UInt32?
  /// When the password expires; nil: never.
  public var validUntil: WallTime?
  /// nil: the role has no password.
  public var passwordHash: PasswordHash?

  public init(
    name: String, canLogin: Bool = false, isSuperuser: Bool = false,
    canCreateDatabase: Bool = false, canCreateRole: Bool = false, inheritsPrivileges: Bool = true,
    connectionLimit: UInt32? = nil, validUntil: WallTime? = nil, passwordHash: PasswordHash? = nil
  ) {
    self.name = name
    self.canLogin = canLogin
    self.isSuperuser = isSuperuser
    self.canCreateDatabase = canCreateDatabase
    self.canCreateRole = canCreateRole
    self.inheritsPrivileges = inheritsPrivileges
    self.connectionLimit = connectionLimit
    self.validUntil = validUntil
    self.passwordHash = passwordHash
  }

  /// A role with all rights, which can log in.
  public static func superuser(named name: String) -> ClusterRoleDescriptor {
    ClusterRoleDescriptor(
      name: name, canLogin: true, isSuperuser: true, canCreateDatabase: true, canCreateRole: true)
  }
}

/// The stored form of a role's password (`rolpassword`: SCRAM-SHA-256 or MD5).
///
/// It prints as `<redacted>` everywhere, `dump` and reflection included; only `revealed` shows it.
public struct PasswordHash: Hashable, Sendable {
  /// The hash itself, for checking a password and for the log. Never show it to people.
  public let revealed: String

  public init(_ hash: String) { revealed = hash }
}

extension PasswordHash: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
  public var description: String { "<redacted>" }
  public var debugDescription: String { description }
  public var customMirror: Mirror { Mirror(self, children: []) }
}
