package import AionCatalog
package import AionModel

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

  /// The equivalent commands of the control plane.
  ///
  /// - Parameters:
  ///   - user: The session's user.
  ///   - salt: A fresh random salt, for a password sent in plain text.
  ///   - now: The creation time of a new database.
  /// - Throws: Also when the user lacks the right.
  package func commands(
    in state: ClusterSnapshot, by user: SessionUser, salt: [UInt8], now: WallTime
  ) throws(PostgresError) -> [Command] {
    switch self {
    case .role(let statement): try statement.commands(in: state, by: user, salt: salt)
    case .database(let statement): try statement.commands(in: state, by: user, now: now)
    }
  }
}
