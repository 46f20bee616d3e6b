import Dispatch

/// SQLite takes one writer at a time. Tasks that share one connection need no busy handler. A task
/// that has the actor to itself syncs on its own thread, and so blocks the shared pool.
actor SQLiteBank: Bank {
  private let accounts: SQLiteAccounts

  init(at path: String) throws { accounts = try SQLiteAccounts(at: path) }

  func open(_ name: String) throws { try accounts.open(name) }
  func account(_ name: String) throws -> Account { try accounts.account(name) }

  func transfer(from source: String, to target: String) throws {
    try accounts.transfer(from: source, to: target)
  }
}

/// SQLite behind a serial queue, as GRDB awaits it.
// Only the queue uses the connection.
struct QueuedSQLiteBank: Bank, @unchecked Sendable {
  private let accounts: SQLiteAccounts
  private let queue = DispatchQueue(label: "sqlite")

  init(at path: String) throws { accounts = try SQLiteAccounts(at: path) }

  func open(_ name: String) async throws { try await run { try $0.open(name) } }
  func account(_ name: String) async throws -> Account { try await run { try $0.account(name) } }

  func transfer(from source: String, to target: String) async throws {
    try await run { try $0.transfer(from: source, to: target) }
  }

  private func run<Answer: Sendable>(
    _ body: @escaping @Sendable (SQLiteAccounts) throws -> Answer
  ) async throws -> Answer {
    try await withCheckedThrowingContinuation { caller in
      queue.async { caller.resume(with: Result { try body(self.accounts) }) }
    }
  }
}

private struct SQLiteAccounts {
  private let sqlite: SQLiteConnection

  init(at path: String) throws {
    sqlite = try SQLiteConnection(at: path)
    try sqlite.run("CREATE TABLE accounts (name BLOB PRIMARY KEY, json BLOB) WITHOUT ROWID")
  }

  func open(_ name: String) throws {
    try sqlite.run(
      "INSERT INTO accounts VALUES (?, ?)", Array(name.utf8), Account(owner: name).json())
  }

  func transfer(from source: String, to target: String) throws {
    try sqlite.run("BEGIN IMMEDIATE")
    for changed in [try account(source).adding(-1), try account(target).adding(1)] {
      try sqlite.run(
        "UPDATE accounts SET json = ? WHERE name = ?", changed.json(), Array(changed.owner.utf8))
    }
    try sqlite.run("COMMIT")
  }

  func account(_ name: String) throws -> Account {
    try .named(name, json: sqlite.run("SELECT json FROM accounts WHERE name = ?", Array(name.utf8)))
  }
}
