import AionSQL

// Statements that the session answers without the control plane.

extension Session {
  /// The result columns. Empty for a query, and for a statement that returns no rows.
  func columns(of statement: Statement) -> [ResultColumn] {
    switch statement {
    case .constants(let constants): constants.map { ResultColumn($0.name, $0.type) }
    case .show(let name): [ResultColumn(SessionSetting.named(name)?.name ?? name, .text)]
    case .showAll: ["name", "setting", "description"].map { ResultColumn($0, .text) }
    case .fetch(let name, _): (try? statements.portal(name))?.query?.columns ?? []
    default: []
    }
  }

  /// - Returns: nil for a statement that needs the control plane.
  mutating func answer(to statement: Statement) throws(PostgresError) -> Answer? {
    var answer = Answer(columns: columns(of: statement), tag: statement.tag)
    switch statement {
    case .change, .query, .copy, .declare, .fetch, .replicate: return nil
    case .constants(let constants): return try self.answer(to: constants)
    case .nothing: break
    case .show(let name): answer.rows = [[try settings.value(of: name)]]
    case .showAll:
      for setting in SessionSetting.table {
        answer.rows.append([setting.name, try settings.value(of: setting.name), setting.summary])
      }
    case .set(let assignments, let isLocal):
      for assignment in assignments { try set(assignment, isLocal: isLocal) }
      if isLocal, !transaction.isOpen, !hasStatementsLeft {
        answer.more += warning(.noBlock(for: "SET LOCAL and SET TRANSACTION"))
      }
    case .resetAll: settings.resetAll()
    case .discardAll:
      guard !transaction.isOpen else {
        throw PostgresError("25001", "DISCARD ALL cannot run inside a transaction block")
      }
      settings.resetAll()
      statements = PreparedStatements()
    case .deallocate(let name): try statements.deallocate(name)
    case .close(let name): try statements.closeCursor(name)
    case .begin(_, let modes): answer.more = try openBlock(modes)
    case .commit(let chains): return try endBlock(commits: true, chains: chains)
    case .rollback(let chains): return try endBlock(commits: false, chains: chains)
    case .savepoint(let name): try transaction.save(name, settings.values)
    case .release(let name): try transaction.release(name)
    case .rollbackTo(let name): settings.values = try transaction.rollBack(to: name)
    }
    return answer
  }

  /// Records whether this member is the leader.
  ///
  /// - Returns: The messages that notify the client of a change.
  package mutating func note(isLeading: Bool) -> [BackendMessage] {
    guard settings.isLeading != isLeading else { return [] }
    settings.isLeading = isLeading
    return [.parameterStatus(name: "in_hot_standby", value: isLeading ? "off" : "on")]
  }
}
