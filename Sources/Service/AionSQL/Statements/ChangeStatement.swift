package import AionCatalog
package import AionModel

/// Turns the password in a statement into the form that the catalog stores.
package typealias PasswordHashing = (String) throws(PostgresError) -> PasswordHash

/// A statement that changes the catalog.
package enum ChangeStatement: Hashable, Sendable {
  case role(RoleStatement)
  case database(DatabaseStatement)

  package var tag: String {
    switch self {
    case .role(let statement): statement.tag
    case .database(let statement): statement.tag
    }
  }

  /// Translates the statement into commands of the control plane.
  ///
  /// - Parameter now: The creation time of a new database.
  /// - Throws: Also if the user lacks the privilege.
  package func commands(
    in state: ClusterSnapshot, by user: SessionUser, now: WallTime, hash: PasswordHashing
  ) throws(PostgresError) -> [Command] {
    switch self {
    case .role(let statement): try statement.commands(in: state, by: user, hash: hash)
    case .database(let statement): try statement.commands(in: state, by: user, now: now)
    }
  }
}
