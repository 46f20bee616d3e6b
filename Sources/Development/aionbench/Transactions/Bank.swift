import AionCluster

/// A store of accounts. All stores use the same JSON, and the same code for it.
protocol Bank: Sendable {
  /// Where its tasks run; nil for the shared pool.
  var executor: (any TaskExecutor)? { get }

  func open(_ name: String) async throws
  /// Reads both accounts and writes both, in one durable transaction.
  func transfer(from source: String, to target: String) async throws
  func account(_ name: String) async throws -> Account
}

extension Bank {
  var executor: (any TaskExecutor)? { nil }
}

struct Account: Codable {
  var owner: String
  var balance = 0
  var transfers = 0

  static let all = Keyspace<Account>("account/")

  func adding(_ amount: Int) -> Account {
    Account(owner: owner, balance: balance + amount, transfers: transfers + 1)
  }

  func json() throws -> [UInt8] { try StoredJSON.encode(self, at: Self.all.stored(owner)) }

  static func named(_ name: String, json: [UInt8]) throws -> Account {
    try StoredJSON.decode(json, at: all.stored(name))
  }
}

struct PlaneBank<Plane: CommandProposer>: Bank {
  let plane: Plane
  var executor: (any TaskExecutor)?

  func open(_ name: String) async throws {
    try await plane.put(Account(owner: name), at: name, in: Account.all)
  }

  func transfer(from source: String, to target: String) async throws {
    try await plane.atomically { edit in
      let accounts = try await edit.get([source, target], from: Account.all)
      guard let first = accounts[0], let second = accounts[1] else {
        throw BenchmarkFailure("an account is missing")
      }
      try edit.put(first.adding(-1), at: source, in: Account.all)
      try edit.put(second.adding(1), at: target, in: Account.all)
    }
  }

  func account(_ name: String) async throws -> Account {
    guard let account = try await plane.get(name, from: Account.all) else {
      throw BenchmarkFailure("an account is missing")
    }
    return account
  }
}
