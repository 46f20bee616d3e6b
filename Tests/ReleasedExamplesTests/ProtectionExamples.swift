import AionInspection

func backUp(_ store: DurableControlPlane, to file: String, newDirectory: String) async throws {
  try await store.backup(to: file)

  let report = try await DurableControlPlane.restore(file, into: newDirectory)
  for doubt in report.doubts { print("warning:", doubt) }
}

func bringBack(on plane: DurableControlPlane, file: String) async throws {
  try await plane.restoreDatabase("shop", fromFile: file)
}

func watch(_ store: DurableControlPlane, log: @escaping @Sendable (String) -> Void) async throws {
  let events = store.events()
  Task { for await event in events { log(event.description) } }
  try await store.untilFailed()
}

func inspect(directory: String, version: CatalogVersion) throws -> (ClusterSnapshot, [LogIndex]) {
  let reader = try DirectoryReader(at: directory)
  let verification = try reader.verify()
  if !verification.isIntact { print(verification) }

  let past = try reader.state(atVersion: version)
  var refused: [LogIndex] = []
  try reader.forEachEntry { entry in
    if case .failure = entry.outcome { refused.append(entry.index) }
  }
  return (past, refused)
}

func deleteAndTell(
  on store: DurableControlPlane, plans: Keyspace<String>, directory: String,
  report: (String) -> Void
) async throws {
  try await store.writing(as: "anna", because: "ticket 812") {
    try await store.deleteAll(from: plans)
  }

  for change in try DirectoryReader(at: directory).changes(in: plans) where change.new == nil {
    report("\(change.author?.name ?? "nobody") deleted \(change.key) at entry \(change.index)")
  }
}

func openCarefully(directory: String) async throws -> DurableControlPlane {
  var configuration = DurableConfiguration()
  configuration.mustExist = true
  configuration.refusesCopies = true
  configuration.maximumFeatureLevel = 6
  let plane = try await DurableControlPlane.open(at: directory, configuration: configuration)
  return plane
}

func openWithBackups(directory: String, folder: String) async throws -> DurableControlPlane {
  var configuration = DurableConfiguration()
  configuration.backups = BackupSchedule(folder: folder, every: .seconds(3_600), keep: 48)
  let store = try await DurableControlPlane.open(at: directory, configuration: configuration)
  return store
}
