extension ScalarFunction {
  /// Functions that read the session.
  static let session: [String: ScalarFunction] = {
    var functions: [String: ScalarFunction] = [:]
    for function in SessionFunction.allCases {
      switch function {
      case .set:
        functions[function.rawValue] = ScalarFunction([.text, .text, .bool], .text) {
          _, _ throws(PostgresError) in
          throw PostgresError.notOffered(
            "set_config is offered without FROM only", hint: "Use SET.")
        }
      case .setting:
        functions[function.rawValue] = ScalarFunction([.text, .bool], .text, optional: 1) {
          context, values throws(PostgresError) in
          let name = values[0].text ?? ""
          if values.count == 2, values[1] == .integer(1) {
            return SQLValue(try? context.session.settings.value(of: name))
          }
          return SQLValue(try context.session.settings.value(of: name))
        }
      default:
        functions[function.rawValue] = ScalarFunction([], function.type) { context, _ in
          context.session.value(of: function)
        }
      }
    }
    functions["current_schemas"] = ScalarFunction([.bool], SQLType.name.array ?? .text) {
      context, values in
      let settings = context.session.settings
      let schemas = values[0] == .integer(1) ? settings.visibleSchemas : settings.searchPath
      return SQLValue(JSONList.text(of: schemas.map { SQLValue($0.rawValue) }))
    }
    for name in ["now", "current_timestamp", "transaction_timestamp", "localtimestamp"] {
      functions[name] = ScalarFunction([], name == "localtimestamp" ? .timestamp : .timestamptz) {
        context, _ in SQLValue(context.transactionTime)
      }
    }
    functions["statement_timestamp"] = ScalarFunction([], .timestamptz) { context, _ in
      SQLValue(context.now)
    }
    functions["current_date"] = ScalarFunction([], .date) { context, _ in
      .integer(Timestamp.beginningOfDay(context.transactionTime.microsecondsSince2000))
    }
    for name in ["inet_server_addr", "inet_client_addr"] {
      functions[name] = ScalarFunction([], .text) { _, _ in .null }
    }
    return functions
  }()
}

extension SessionView {
  package func value(of function: SessionFunction) -> SQLValue {
    switch function {
    case .version: SQLValue(SessionSetting.version)
    case .currentUser, .sessionUser, .user, .currentRole: SQLValue(user.name)
    case .currentCatalog, .currentDatabase: SQLValue(Relation.database)
    case .currentSchema: SQLValue(settings.searchPath.first?.rawValue)
    case .backendProcess: SQLValue(process)
    case .isInRecovery: SQLValue(!settings.isLeading)
    case .setting, .set: .null
    case .unlockAll: SQLValue("")
    }
  }
}
