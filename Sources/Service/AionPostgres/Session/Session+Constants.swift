import AionSQL

extension Session {
  /// Evaluates a `SELECT` without tables.
  mutating func answer(to constants: [Constant]) throws(PostgresError) -> Answer {
    var answer = Answer(
      columns: constants.map { ResultColumn($0.name, $0.type) }, tag: "SELECT 1")
    var row: [String?] = []
    for constant in constants {
      switch constant.value {
      case .literal(let text, _): row.append(text)
      case .call(.set, let arguments):
        let isLocal = try SQLType.bool.value(of: arguments[2]) == SQLValue(true)
        try set(Assignment(arguments[0], arguments[1]), isLocal: isLocal)
        row.append(try settings.value(of: arguments[0]))
      case .call(let function, let arguments):
        row.append(try value(of: function, arguments))
      }
    }
    answer.rows = [row]
    return answer
  }

  private func value(
    of function: SessionFunction, _ arguments: [String]
  ) throws(PostgresError) -> String? {
    guard function == .setting else { return try function.type.text(of: view.value(of: function)) }
    if arguments.count == 2, arguments[1] == "t" { return try? settings.value(of: arguments[0]) }
    return try settings.value(of: arguments[0])
  }

  var view: SessionView { SessionView(user: user, settings: settings, process: key.process) }
}
