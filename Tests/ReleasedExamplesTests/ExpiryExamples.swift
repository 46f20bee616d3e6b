import AionCluster
import ServerSupport
import Testing

struct Login: Codable { var user: String }
let logins = Keyspace<Login>("login/")

func logIn(_ user: String, token: String, on store: some CommandProposer) async throws {
  try await store.put(Login(user: user), at: token, in: logins, ttl: .seconds(3_600))
}

let workers = Keyspace<String>("worker/")

private func register(
  on store: some CommandProposer, serve: @escaping @Sendable () async throws -> Void
) async throws {
  try await store.withKey("10.0.0.7:8080", at: "worker-7", in: workers, ttl: .seconds(10)) {
    try await serve()
  }
}

@Suite("The examples of keys that expire", .timeLimit(.minutes(5)))
struct ExpiryExamples {
  private let store = InMemoryControlPlane()

  @Test("A login lasts for an hour")
  func deadline() async throws {
    try await logIn("anna", token: "t1", on: store)
    let entry = try await store.metadata(Array("login/t1".utf8))
    #expect(entry?.expiry?.deadline != nil)
    await store.advanceTime(by: .seconds(3_000))
    #expect(try await store.get("t1", from: logins)?.user == "anna")
    await store.advanceTime(by: .seconds(600))
    #expect(try await store.get("t1", from: logins) == nil)
  }

  @Test("Only a transaction that has read a key, and names no TTL, keeps its expiry")
  func laterPuts() async throws {
    let ben = Login(user: "ben")
    for token in ["plain", "unread", "read", "ended", "longer"] {
      try await logIn("anna", token: token, on: store)
    }
    try await store.put(ben, at: "plain", in: logins)
    try await store.atomically { edit in
      _ = try await edit.get(["read", "ended", "longer"], from: logins)
      try edit.put(ben, at: "unread", in: logins)
      try edit.put(ben, at: "read", in: logins)
      try edit.put(ben, at: "ended", in: logins, ttl: nil)
      try edit.put(ben, at: "longer", in: logins, ttl: .seconds(7_200))
    }
    await store.advanceTime(by: .seconds(3_600))
    #expect(try await store.keys(logins) == ["ended", "longer", "plain", "unread"])
    await store.advanceTime(by: .seconds(3_600))
    #expect(try await store.keys(logins) == ["ended", "plain", "unread"])
  }

  @Test("No login outlasts a loss of power of two hours")
  func downtime() async throws {
    var test = CrashTest()
    test.downtime = .seconds(7_200)
    try await test.run { store in
      try await logIn("anna", token: "t1", on: store)
    } check: { store, _ in
      try #require(await store.count(logins) == 0)
    }
  }

  @Test("A worker is registered while it serves, and no longer")
  func scope() async throws {
    try await register(on: store) { [store] in
      let address = try await store.get("worker-7", from: workers)
      #expect(address == "10.0.0.7:8080")
    }
    #expect(try await store.count(workers) == 0)
  }

  @Test("The key of a worker that has crashed is gone one TTL after the opening")
  func scopeAfterCrash() async throws {
    var leftBehind = 0
    try await CrashTest().run { store in
      try await register(on: store) {}
    } check: { store, _ in
      leftBehind += try await store.count(workers)
      try await store.advanceTime(by: .seconds(10))
      try #require(await store.count(workers) == 0)
    }
    #expect(leftBehind > 0)
  }

  @Test("A TTL is started again, kept, and then removed")
  func extending() async throws {
    let (token, login) = ("t1", Login(user: "anna"))
    try await logIn("anna", token: token, on: store)
    let deadline = try await store.expiry(of: token, in: logins)?.deadline

    // A put with a TTL starts the time again.
    try await store.put(login, at: token, in: logins, ttl: .seconds(7_200))

    // A transaction that reads the value and puts it back keeps the deadline.
    try await store.atomically { edit in
      guard var login = try await edit.get(token, from: logins) else { return }
      login.user = "anna.b"
      try edit.put(login, at: token, in: logins)
    }

    // Any other put without a TTL makes the key permanent.
    try await store.put(login, at: token, in: logins)
    #expect(deadline != nil)
    #expect(try await store.expiry(of: token, in: logins) == nil)
  }

  @Test("A watcher of the workers gets their addresses")
  func discovery() async throws {
    var addresses: [String] = []
    func connect(_ live: [String]) {
      addresses = live
      store.endWatches()
    }
    try await store.put("10.0.0.7:8080", at: "worker-7", in: workers)
    for try await live in store.observeNewest(workers) {
      connect(live.map(\.value))
    }
    #expect(addresses == ["10.0.0.7:8080"])
  }
}
