/// An item of a `SELECT` without tables, such as drivers send when they connect. The session
/// evaluates it without reading the control plane.
package struct Constant: Hashable, Sendable {
  package enum Value: Hashable, Sendable {
    /// The text, or nil for null.
    case literal(String?, SQLType)
    case call(SessionFunction, [String])
  }

  /// The column name.
  package var name: String
  package var value: Value

  package var type: SQLType {
    switch value {
    case .literal(_, let type): type
    case .call(let function, _): function.type
    }
  }
}

/// Functions that depend only on the session.
package enum SessionFunction: String, Hashable, Sendable, CaseIterable {
  case version
  case currentUser = "current_user"
  case sessionUser = "session_user"
  case user
  case currentRole = "current_role"
  case currentCatalog = "current_catalog"
  case currentDatabase = "current_database"
  case currentSchema = "current_schema"
  case backendProcess = "pg_backend_pid"
  case isInRecovery = "pg_is_in_recovery"
  case setting = "current_setting"
  case set = "set_config"
  case unlockAll = "pg_advisory_unlock_all"

  package var type: SQLType {
    switch self {
    case .version, .setting, .set: .text
    case .backendProcess: .int4
    case .isInRecovery: .bool
    case .unlockAll: .void
    default: .name
    }
  }

  /// Whether it can be called without parentheses.
  var isWord: Bool {
    switch self {
    case .currentUser, .sessionUser, .user, .currentRole, .currentCatalog, .currentSchema: true
    default: false
    }
  }

  /// The allowed argument counts.
  var arguments: ClosedRange<Int> {
    switch self {
    case .setting: 1...2
    case .set: 3...3
    default: 0...0
    }
  }
}
