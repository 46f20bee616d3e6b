import AionCatalog
package import AionModel

/// The user of a session and its rights.
package struct SessionUser: Hashable, Sendable {
  /// The name of the role, spelled as in the catalog.
  package var name: String
  package var reading: Reading
  /// Whether it may create, change and drop roles.
  package var mayChangeRoles: Bool
  var mayCreateDatabases: Bool
  /// Whether it may make superusers and change them.
  package var isSuperuser: Bool
  /// Whether it may change the password of the role of its name. Only a client that
  /// logged in with that password may: the others choose their names freely.
  var mayChangeOwnPassword: Bool
  /// Whether its rights are those of a role, whose password it has shown.
  package private(set) var isRole = false

  package enum Reading: Hashable, Sendable {
    case everything
    /// Shards and replicas of the databases that it owns; of everything else what PostgreSQL shows
    /// to everybody.
    case owned
  }

  /// A role that logged in with its password.
  package init(_ role: ClusterRoleDescriptor) {
    name = role.name
    reading = role.isSuperuser ? .everything : .owned
    mayChangeRoles = role.isSuperuser || role.canCreateRole
    mayCreateDatabases = role.isSuperuser || role.canCreateDatabase
    isSuperuser = role.isSuperuser
    mayChangeOwnPassword = true
    isRole = true
  }

  /// A client with a certificate, or an anonymous client. Its rights come from no role.
  package init(_ name: String, mayWrite: Bool) {
    self.name = name
    reading = .everything
    mayChangeRoles = mayWrite
    mayCreateDatabases = mayWrite
    isSuperuser = mayWrite
    mayChangeOwnPassword = mayWrite
  }

  /// Names of roles are compared as the catalog does, without ASCII case.
  func owns(_ database: DatabaseDescriptor) -> Bool {
    FoldedName(database.owner) == FoldedName(name)
  }
}
