import AionCluster

// The examples of README.md and "How the store works", word for word.

func transfer(directory: String) async throws {
  struct Account: Codable { var balance: Int }
  let accounts = Keyspace<Account>("account/")

  let store = try await DurableControlPlane.open(at: directory)
  try await store.put(Account(balance: 100), at: "anna", in: accounts)
  try await store.atomically { edit in
    let anna = try await edit.get("anna", from: accounts)?.balance ?? 0
    let ben = try await edit.get("ben", from: accounts)?.balance ?? 0
    try edit.put(Account(balance: anna - 10), at: "anna", in: accounts)
    try edit.put(Account(balance: ben + 10), at: "ben", in: accounts)
  }
  await store.close()
}

func writeKey(directory: String) async throws -> LogIndex {
  let store = try await DurableControlPlane.open(at: directory)
  let index = try await store.put(Plan(seats: 50), at: "gold", in: plans)
  await store.close()
  return index
}

func compactLog(directory: String) async throws {
  var configuration = DurableConfiguration()
  configuration.snapshotAfter = .mebibytes(16)
  configuration.segmentSize = .mebibytes(4)
  let store = try await DurableControlPlane.open(at: directory, configuration: configuration)
  try await store.compact()  // now, and not only after 16 MiB
  await store.close()
}

func keepShowing(
  on store: any CommandProposer, show: ([Keyspace<Plan>.Entry]) -> Void,
  pause: () async throws -> Void
) async throws {
  while true {
    do {
      for try await all in store.observeNewest(plans) { show(all) }
      return
    } catch {
      guard case Refusals.invalidValue = error else { throw error }
      try await pause()  // The value stays invalid until somebody replaces it.
    }
  }
}
