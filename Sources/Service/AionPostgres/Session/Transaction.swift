import AionSQL

/// A session's current transaction. Without `BEGIN` it ends with the simple query, or at the next
/// `sync`.
struct Transaction: Sendable {
  private(set) var status = BackendMessage.TransactionStatus.idle
  /// The settings at the start of the transaction, or nil if none has begun.
  var before: SessionSettings.Values?
  /// Whether a statement has read the state.
  var hasRead = false
  private var savepoints: [(name: String, settings: SessionSettings.Values)] = []

  /// Whether `BEGIN` has opened a transaction block.
  var isOpen: Bool { status != .idle }

  mutating func open() { status = .inTransaction }
  mutating func fail() { status = .failed }

  /// - Throws: `inFailedTransaction`, unless the statement ends the failed transaction.
  func check(_ statement: Statement) throws(PostgresError) {
    guard status == .failed else { return }
    switch statement {
    case .commit, .rollback, .rollbackTo: return
    default:
      throw PostgresError(
        .inFailedTransaction,
        "current transaction is aborted, commands ignored until end of transaction block")
    }
  }

  /// Refuses a change of modes after the first query or savepoint.
  func checkModes(from old: SessionSettings, to new: SessionSettings) throws(PostgresError) {
    guard hasRead || !savepoints.isEmpty else { return }
    for name in SessionSetting.modes where old[name] != new[name] {
      if name == "transaction_read_only", new[name] == "on" { continue }
      throw PostgresError("25001", "\(name) must be set before any query or savepoint")
    }
  }

  mutating func save(_ name: String, _ settings: SessionSettings.Values) throws(PostgresError) {
    try requireOpen("SAVEPOINT")
    guard savepoints.count < 1_000 else {
      throw PostgresError(.programLimitExceeded, "too many savepoints")
    }
    savepoints.append((name, settings))
  }

  mutating func release(_ name: String) throws(PostgresError) {
    savepoints.removeSubrange(try place(of: name, for: "RELEASE SAVEPOINT")...)
  }

  /// Rolls back to a savepoint, which clears the failed state.
  ///
  /// - Returns: The settings at the savepoint.
  mutating func rollBack(to name: String) throws(PostgresError) -> SessionSettings.Values {
    let place = try place(of: name, for: "ROLLBACK TO SAVEPOINT")
    savepoints.removeSubrange((place + 1)...)
    status = .inTransaction
    return savepoints[place].settings
  }

  private func place(of name: String, for what: String) throws(PostgresError) -> Int {
    try requireOpen(what)
    guard let place = savepoints.lastIndex(where: { $0.name == name }) else {
      throw PostgresError(.invalidSavepoint, "savepoint \"\(name)\" does not exist")
    }
    return place
  }

  func requireOpen(_ what: String) throws(PostgresError) {
    guard isOpen else { throw .noBlock(for: what) }
  }
}

extension PostgresError {
  static func noBlock(for what: String) -> PostgresError {
    PostgresError(.notInTransaction, "\(what) can only be used in transaction blocks")
  }
}
