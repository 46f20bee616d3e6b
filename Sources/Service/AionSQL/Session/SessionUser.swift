import AionCatalog
package import AionModel

/// The user of a session and its rights.
package struct SessionUser: Hashable, Sendable {
  /// The role name, spelled as in the catalog.
  package var name: String
  package var reading: Reading
  /// Whether the user may create, alter and drop roles.
  package var mayChangeRoles: Bool
  var mayCreateDatabases: Bool
  /// Whether the user may create and alter superusers.
  package var isSuperuser: Bool
  /// Whether the user may change the password of the role with its name. That needs write access or
  /// a login with the password, because other clients choose their names freely.
  var mayChangeOwnPassword: Bool
  /// Whether the user logged in as a role, with its password.
  package private(set) var isRole = false

  package enum Reading: Hashable, Sendable {
    case everything
    /// Only the tables, shards, replicas and metadata of the user's own databases. Of other
    /// tables, the rows that PostgreSQL shows to every role.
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

  /// Only a password proves a name; other clients choose theirs freely.
  func owns(_ database: DatabaseDescriptor) -> Bool { isRole && database.isOwned(by: name) }
}

extension DatabaseDescriptor {
  /// Role names are compared as in the catalog, ignoring ASCII case.
  func isOwned(by name: String) -> Bool { FoldedName(owner) == FoldedName(name) }
}
