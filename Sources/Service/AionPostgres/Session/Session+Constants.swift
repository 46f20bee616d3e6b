import AionModel

extension Session {
  /// The result of a `SELECT` without tables.
  mutating func answer(to constants: [Constant]) throws(PostgresError) -> Answer {
    var answer = Answer(
      columns: constants.map { ResultColumn($0.name, $0.type) }, tag: "SELECT 1")
    var row: [String?] = []
    for constant in constants {
      switch constant.value {
      case .literal(let text, _): row.append(text)
      case .call(.set, let arguments):
        let isLocal = try SQLType.bool.value(of: arguments[2]) == SQLValue(true)
        answer.more += try set(Assignment(arguments[0], arguments[1]), isLocal: isLocal)
        row.append(try settings.value(of: arguments[0]))
      case .call(let function, let arguments):
        row.append(try value(of: function, arguments))
      }
    }
    answer.rows = [row]
    return answer
  }

  /// The value of a function as text.
  func value(
    of function: SessionFunction, _ arguments: [String]
  ) throws(PostgresError) -> String? {
    switch function {
    case .version: return Self.version
    case .currentUser, .sessionUser, .user, .currentRole: return user.name
    case .currentCatalog, .currentDatabase: return StartupMessage.database
    case .currentSchema: return settings.searchPath.first?.rawValue
    case .backendProcess: return "\(key.process)"
    case .isInRecovery: return settings.isLeading ? "f" : "t"
    case .setting where arguments.count == 2 && arguments[1] == "t":
      return try? settings.value(of: arguments[0])
    case .setting, .set: return try settings.value(of: arguments[0])
    case .unlockAll: return ""
    }
  }

  /// Clients parse the first number.
  static let version =
    "PostgreSQL \(SessionSetting.versionNumber) (aion-cluster \(Release.version))"
}
