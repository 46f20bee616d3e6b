import AionCluster

// The examples of README.md and "How the store works", word for word.

func transfer(directory: String) async throws {
  struct Account: Codable { var balance: Int }
  let accounts = Keyspace<Account>("account/")

  let plane = try await DurableControlPlane.open(at: directory)
  try await plane.put(Account(balance: 100), at: "anna", in: accounts)
  try await plane.atomically { edit in
    let anna = try await edit.get("anna", from: accounts)?.balance ?? 0
    let ben = try await edit.get("ben", from: accounts)?.balance ?? 0
    try edit.put(Account(balance: anna - 10), at: "anna", in: accounts)
    try edit.put(Account(balance: ben + 10), at: "ben", in: accounts)
  }
  await plane.close()
}

func writeShard(directory: String) async throws -> CatalogVersion {
  let plane = try await DurableControlPlane.open(at: directory)
  let key = ShardKey(database: .default, relation: 16384, shard: 0)
  let leader = ShardPlacement(shard: 0, node: "n1", role: .leader)
  let version = try await plane.upsertShard(ShardDescriptor(key: key, placements: [leader]))
  await plane.close()
  return version
}

func compactLog(directory: String) async throws {
  var configuration = DurableConfiguration()
  configuration.snapshotAfter = .mebibytes(16)
  configuration.segmentSize = .mebibytes(4)
  let plane = try await DurableControlPlane.open(at: directory, configuration: configuration)
  try await plane.compact()  // now, and not only after 16 MiB
  await plane.close()
}

func keepShowing(
  on plane: any CommandProposer, show: ([Keyspace<Plan>.Entry]) -> Void,
  pause: () async throws -> Void
) async throws {
  while true {
    do {
      for try await all in plane.observeNewest(plans) { show(all) }
      return
    } catch {
      guard case Refusals.invalidValue = error else { throw error }
      try await pause()  // The value stays invalid until somebody replaces it.
    }
  }
}
