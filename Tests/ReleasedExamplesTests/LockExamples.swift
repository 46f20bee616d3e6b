import AionCluster
import Testing

let locks = Keyspace<HoldOwner>("lock/")

func schedule(on store: some CommandProposer) async throws {
  try await store.whileHolding("scheduler", in: locks, ttl: .seconds(10)) { _ in
    try await store.put(1, at: "scheduler", in: progress)
  }
}

func campaign(
  as address: String, on store: any CommandProposer,
  lead: @escaping @Sendable () async throws -> Void
) async throws {
  while true {
    do {
      try await store.whileHolding("leader", in: locks, as: address) { _ in try await lead() }
      return
    } catch {
      guard case Refusals.holdLost = error else { throw error }
    }
  }
}

/// - Returns: False if another process is running the job.
func runNightly(on store: some CommandProposer) async throws -> Bool {
  do {
    try await store.whileHolding("nightly", in: locks, waitingAtMost: .zero) { _ in
      try await store.put(1, at: "nightly", in: progress)
    }
    return true
  } catch {
    guard case Refusals.holdTaken = error else { throw error }
    return false
  }
}

private func importDetached(on store: any CommandProposer) async throws {
  try await store.whileHolding("import", in: locks) { lock in
    try await Task.detached {
      try await lock.atomically { edit in try edit.put(900, at: "import", in: progress) }
    }.value
  }
}

private func exportReport(on store: any CommandProposer) async throws {
  @Sendable func upload(_ file: String, token: LogIndex) async throws {
    try await store.put(Int(token.rawValue), at: file, in: progress)
  }
  try await store.whileHolding("export", in: locks) { lock in
    try await upload("report.csv", token: lock.index)
  }
}

@Suite("The examples of locks and leader election", .timeLimit(.minutes(5)))
struct LockExamples {
  private let store = InMemoryControlPlane()

  @Test("A job writes under its lock, and releases it")
  func locking() async throws {
    try await repeatingAfterLostHolds { try await schedule(on: store) }
    #expect(try await store.get("scheduler", from: progress) == 1)
    #expect(try await store.count(locks) == 0)
  }

  @Test("A detached task writes through the lock")
  func detached() async throws {
    try await repeatingAfterLostHolds { try await importDetached(on: store) }
    #expect(try await store.get("import", from: progress) == 900)
  }

  @Test("A leader that has lost its lock cannot write, and campaigns again")
  func election() async throws {
    try await campaign(as: "10.0.0.7:8080", on: store) { [store] in
      guard try await store.add(1, to: "terms", in: progress) == 1 else { return }
      try await store.outsideHold { try await store.delete("leader", from: locks) }
      try await store.put(1, at: "late", in: progress)
    }
    #expect(try await store.get("terms", from: progress) ?? 0 >= 2)
    #expect(try await store.get("late", from: progress) == nil)
  }

  @Test("A watcher of the lock learns the leader's address")
  func findingLeader() async throws {
    struct Found: Error { let name: String? }
    @Sendable func follow(_ name: String?) throws { throw Found(name: name) }
    let found = try await #require(throws: Found.self) {
      try await campaign(as: "10.0.0.7:8080", on: store) { [store] in
        for try await leader in store.observeNewest("leader", in: locks) {
          try follow(leader?.name)  // such as "10.0.0.7:8080"; nil while nobody leads
        }
      }
    }
    #expect(found.name == "10.0.0.7:8080")
  }

  @Test("A nightly job gives up while another has its lock, and runs afterwards")
  func trying() async throws {
    let hasRun = try await store.whileHolding("nightly", in: locks, ttl: .seconds(600)) {
      [store] _ in try await store.outsideHold { try await runNightly(on: store) }
    }
    #expect(!hasRun)
    #expect(try await store.get("nightly", from: progress) == nil)
    #expect(try await repeatingAfterLostHolds { try await runNightly(on: store) })
    #expect(try await store.get("nightly", from: progress) == 1)
  }

  @Test("Each holder sends a higher fencing token")
  func fencingTokens() async throws {
    var previous = 0
    for _ in 1...2 {
      try await repeatingAfterLostHolds { try await exportReport(on: store) }
      let token = try await store.get("report.csv", from: progress) ?? 0
      #expect(token > previous)
      previous = token
    }
  }
}
