import AionSQL

// Transactions, and the settings that begin and end with them.

extension Session {
  /// Whether all statements of the transaction read one version.
  package var isRepeatable: Bool { transaction.before != nil && settings.isRepeatable }
  package var isInTransaction: Bool { transaction.isOpen }

  /// Begins a statement, and an implicit transaction if none is open.
  mutating func start(_ statement: Statement) throws(PostgresError) {
    try transaction.check(statement)
    statementCount += 1
    if transaction.before == nil { startTransaction() }
  }

  private mutating func startTransaction() {
    transactionCount += 1
    transaction.before = settings.values
  }

  mutating func endTransaction(commits: Bool) {
    guard let before = transaction.before else { return }
    if commits { settings.commit() } else { settings.values = before }
    transaction = Transaction()
  }

  /// `BEGIN`
  mutating func openBlock(_ modes: [Assignment]) throws(PostgresError) -> [BackendMessage] {
    let warnings =
      transaction.isOpen
      ? warning(PostgresError("25001", "there is already a transaction in progress")) : []
    transaction.open()
    for mode in modes { try set(mode, isLocal: true) }
    return warnings
  }

  /// `COMMIT` and `ROLLBACK`
  ///
  /// - Parameter chains: Whether a transaction with the same modes follows.
  mutating func endBlock(commits: Bool, chains: Bool) throws(PostgresError) -> Answer {
    let commits = commits && transaction.status != .failed
    var answer = Answer(tag: commits ? "COMMIT" : "ROLLBACK")
    if chains { try transaction.requireOpen("\(answer.tag) AND CHAIN") }
    if !transaction.isOpen {
      answer.more = warning(PostgresError(.notInTransaction, "there is no transaction in progress"))
    }
    let modes = settings.modes
    endTransaction(commits: commits)
    statements.removePortals()
    if chains {
      startTransaction()
      transaction.open()
      settings.keepModes(modes)
    }
    return answer
  }

  mutating func set(_ assignment: Assignment, isLocal: Bool) throws(PostgresError) {
    var new = settings
    try new.set(assignment.name, to: assignment.value, isLocal: isLocal)
    try transaction.checkModes(from: settings, to: new)
    settings = new
  }

  func warning(_ warning: PostgresError) -> [BackendMessage] {
    settings.sendsWarnings ? [.notice(warning)] : []
  }

  /// Reports the settings that changed since the client was last notified.
  mutating func changedSettings() -> [BackendMessage] {
    guard reported != settings.values.current else { return [] }
    defer { reported = settings.values.current }
    return SessionSetting.table.compactMap { setting in
      let value = settings[setting.name]
      guard setting.isReported, value != reported[setting.name] ?? setting.standard else {
        return nil
      }
      return .parameterStatus(name: setting.name, value: value)
    }
  }
}
