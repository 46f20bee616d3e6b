import CSQLite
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

private final class SQLiteAccounts {
  private var database: OpaquePointer?
  private var statements: [String: OpaquePointer] = [:]

  init(at path: String) throws {
    guard sqlite3_open(path, &database) == SQLITE_OK else {
      throw BenchmarkFailure("SQLite cannot open \(path)")
    }
    try run("PRAGMA journal_mode=WAL")
    try run("PRAGMA synchronous=FULL")
    try run("CREATE TABLE accounts (name BLOB PRIMARY KEY, json BLOB) WITHOUT ROWID")
  }

  deinit {
    for statement in statements.values { sqlite3_finalize(statement) }
    sqlite3_close(database)
  }

  func open(_ name: String) throws {
    try run("INSERT INTO accounts VALUES (?, ?)", Array(name.utf8), Account(owner: name).json())
  }

  func transfer(from source: String, to target: String) throws {
    try run("BEGIN IMMEDIATE")
    for changed in [try account(source).adding(-1), try account(target).adding(1)] {
      try run(
        "UPDATE accounts SET json = ? WHERE name = ?", changed.json(), Array(changed.owner.utf8))
    }
    try run("COMMIT")
  }

  func account(_ name: String) throws -> Account {
    try .named(name, json: run("SELECT json FROM accounts WHERE name = ?", Array(name.utf8)))
  }

  /// - Returns: The first value of the first row.
  @discardableResult
  private func run(_ text: String, _ values: [UInt8]...) throws -> [UInt8] {
    var statement = statements[text]
    if statement == nil {
      sqlite3_prepare_v2(database, text, -1, &statement, nil)
      statements[text] = statement
    }
    defer { sqlite3_reset(statement) }
    let transient = unsafeBitCast(-1, to: sqlite3_destructor_type.self)
    for (place, value) in values.enumerated() {
      sqlite3_bind_blob(statement, Int32(place + 1), value, Int32(value.count), transient)
    }
    switch sqlite3_step(statement) {
    case SQLITE_DONE: return []
    case SQLITE_ROW:
      let start = sqlite3_column_blob(statement, 0)
      return Array(
        UnsafeRawBufferPointer(start: start, count: Int(sqlite3_column_bytes(statement, 0))))
    default: throw BenchmarkFailure("\(text): \(String(cString: sqlite3_errmsg(database)))")
    }
  }
}
