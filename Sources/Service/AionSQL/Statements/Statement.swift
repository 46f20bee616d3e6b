package import AionModel

/// A parsed statement.
package enum Statement: Hashable, Sendable {
  case constants([Constant])
  case query(SelectQuery)
  case copy(SelectQuery, CopyFormat)
  case declare(String, SelectQuery, isHeld: Bool, isBinary: Bool)
  /// A count of nil fetches all remaining rows.
  case fetch(String, Int?)
  /// nil closes all cursors.
  case close(String?)
  case show(String)
  case showAll
  /// A local value lasts until the end of the transaction.
  case set([Assignment], isLocal: Bool)
  case resetAll
  case begin(tag: String, modes: [Assignment])
  /// `AND CHAIN` begins a new transaction with the same modes.
  case commit(chains: Bool)
  case rollback(chains: Bool)
  case savepoint(String)
  case release(String)
  case rollbackTo(String)
  case deallocate(String?)
  /// Resets the session, except for its user.
  case discardAll
  /// Succeeds without doing anything.
  case nothing(tag: String)
  case change(ChangeStatement)
  case replicate(ReplicationCommand)

  package var query: SelectQuery? {
    switch self {
    case .query(let query), .copy(let query, _), .declare(_, let query, _, _): query
    default: nil
    }
  }

  /// The command tag.
  package var tag: String {
    switch self {
    case .constants: "SELECT 1"
    case .query: "SELECT"
    case .copy: "COPY"
    case .declare: "DECLARE CURSOR"
    case .fetch: "FETCH"
    case .close(let name): name == nil ? "CLOSE CURSOR ALL" : "CLOSE CURSOR"
    case .show, .showAll: "SHOW"
    case .set: "SET"
    case .resetAll: "RESET"
    case .begin(let tag, _), .nothing(let tag): tag
    case .commit: "COMMIT"
    case .rollback, .rollbackTo: "ROLLBACK"
    case .savepoint: "SAVEPOINT"
    case .release: "RELEASE"
    case .deallocate(let name): name == nil ? "DEALLOCATE ALL" : "DEALLOCATE"
    case .discardAll: "DISCARD ALL"
    case .change(let statement): statement.tag
    case .replicate(let command): command.tag
    }
  }
}

/// A new value for a setting.
package struct Assignment: Hashable, Sendable {
  package var name: String
  /// nil restores the value that the session began with.
  package var value: String?

  package init(_ name: String, _ value: String?) {
    self.name = name
    self.value = value
  }
}

package enum RoleStatement: Hashable, Sendable {
  case create(String, [RoleOption])
  case alter(String, [RoleOption])
  case drop([String], ifExists: Bool)

  var tag: String {
    switch self {
    case .create: "CREATE ROLE"
    case .alter: "ALTER ROLE"
    case .drop: "DROP ROLE"
    }
  }
}

package enum RoleOption: Hashable, Sendable {
  case superuser(Bool)
  case createDatabase(Bool)
  case createRole(Bool)
  case inherit(Bool)
  case login(Bool)
  /// nil means no limit.
  case connectionLimit(UInt32?)
  /// nil removes the password.
  case password(String?)
  case validUntil(WallTime?)
}
