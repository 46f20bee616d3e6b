import AionCluster
import Testing

@Suite("The examples of transactions", .timeLimit(.minutes(5)))
struct TransactionExamples {
  private struct Account: Codable { var balance: Int }

  private let store = InMemoryControlPlane()
  private let accounts = Keyspace<Account>("account/")

  init() async throws {
    try await store.put(Account(balance: 100), at: "anna", in: accounts)
    try await store.put(Account(balance: 20), at: "ben", in: accounts)
  }

  private func balances() throws -> [Int] {
    try store.snapshot().list(accounts).map(\.value.balance)
  }

  @Test("A transfer changes both accounts")
  func transferring() async throws {
    struct Account: Codable { var balance: Int }
    struct InsufficientFunds: Error {}
    let accounts = Keyspace<Account>("account/")

    try await store.atomically { edit in
      var anna = try await edit.get("anna", from: accounts) ?? Account(balance: 0)
      var ben = try await edit.get("ben", from: accounts) ?? Account(balance: 0)
      guard anna.balance >= 10 else { throw InsufficientFunds() }
      anna.balance -= 10
      ben.balance += 10
      try edit.put(anna, at: "anna", in: accounts)
      try edit.put(ben, at: "ben", in: accounts)
    }
    #expect(try balances() == [90, 30])
  }

  @Test("Only a new account gets a mail")
  func sideEffect() async throws {
    var welcomed: [String] = []
    func sendWelcomeMail(_ name: String) { welcomed.append(name) }
    for name in ["anna", "cleo", "cleo"] {
      let isNew = try await store.atomically { edit in
        guard try await edit.get(name, from: accounts) == nil else { return false }
        try edit.put(Account(balance: 0), at: name, in: accounts)
        return true
      }
      if isNew { sendWelcomeMail(name) }
    }
    #expect(welcomed == ["cleo"])
  }

  @Test("A transaction and a snapshot read both accounts")
  func oneState() async throws {
    let total = try await store.atomically { edit in
      let anna = try await edit.get("anna", from: accounts)?.balance ?? 0
      let ben = try await edit.get("ben", from: accounts)?.balance ?? 0
      return anna + ben
    }
    let snapshot = store.snapshot()
    let everyone = try snapshot.list(accounts)
    let count = try snapshot.count(accounts)
    #expect(total == 120)
    #expect(everyone.map(\.key) == ["anna", "ben"])
    #expect(count == 2)
  }

  @Test("Transactions share a function that takes the edit")
  func sharedWrites() async throws {
    @Sendable
    func deposit(_ amount: Int, to name: String, in edit: AtomicEdit) async throws {
      var account = try await edit.get(name, from: accounts) ?? Account(balance: 0)
      account.balance += amount
      try edit.put(account, at: name, in: accounts)
    }

    try await store.atomically { edit in
      try await deposit(-10, to: "anna", in: edit)
      try await deposit(10, to: "ben", in: edit)
    }
    #expect(try balances() == [90, 30])
    let names = ["anna", "ben"]
    try await store.atomically { edit in
      _ = try await edit.get(names, from: accounts)  // one request
      for name in names { try await deposit(5, to: name, in: edit) }
    }
    #expect(try balances() == [95, 35])
  }

  @Test("One function reads from the store, a snapshot and an edit")
  func sharedReads() async throws {
    @Sendable
    func balance(of name: String, from reader: some KeyReader) async throws -> Int {
      try await reader.get(name, from: accounts)?.balance ?? 0
    }

    let present = try await balance(of: "anna", from: store)
    let inSnapshot = try await balance(of: "anna", from: store.snapshot().reader)
    let inTransaction = try await store.atomically { try await balance(of: "anna", from: $0) }
    #expect([present, inSnapshot, inTransaction] == [100, 100, 100])
  }

  @Test("A listing adds up all accounts")
  func listing() async throws {
    var total = 0
    for try await (_, account) in store.list(accounts) { total += account.balance }
    #expect(total == 120)
  }
}
