import AionCluster
import Foundation
import Testing

@Suite("An empty directory beside backups")
struct BesideBackupsTests {
  private let data: DataFolder
  private let backups: String
  private var configuration = DurableConfiguration.small

  init() throws {
    data = try DataFolder()
    backups = data.folder + "/backups"
    try FileManager.default.createDirectory(atPath: backups, withIntermediateDirectories: false)
    configuration.backups = BackupSchedule(folder: backups)
  }

  private func save(_ name: String, after commands: Command...) async throws {
    let plane = try await DataFolder().open(.small)
    for command in commands { _ = try await plane.propose(command) }
    try await plane.backup(to: "\(backups)/\(name).backup")
    await plane.close()
  }

  private func refusal() async -> String {
    await #expect(throws: NodeFault.self) { try await data.open(configuration) }?.description ?? ""
  }

  @Test(
    "It begins no store, and nothing is created, even if the newest backup is empty",
    arguments: [Command.putMetadata([1], value: []), .upsertRole(.init(name: "anna"))])
  func refused(command: Command) async throws {
    try await save("1", after: command)
    try await save("2")
    #expect(await refusal().contains("has a backup with data"))
    #expect(!FileManager.default.fileExists(atPath: data.path))
  }

  @Test("A backup that cannot be read may have data")
  func corrupt() async throws {
    try Data("junk".utf8).write(to: URL(filePath: backups + "/1.backup"))
    #expect(await refusal().contains("corrupt backup"))
  }

  @Test("A path that cannot be read is refused for that, and not as an empty directory")
  func unreadable() async throws {
    try await save("1", after: .upsertRole(.init(name: "anna")))
    try Data().write(to: URL(filePath: data.path))
    #expect(await !refusal().contains("there is no data"))
  }

  @Test("Backups of an empty store are no obstacle")
  func empty() async throws {
    try await save("1")
    try await data.open(configuration).close()
  }

  @Test(
    "A restored directory opens, and so does one that was begun on purpose",
    arguments: [false, true])
  func onPurpose(isRestored: Bool) async throws {
    try await save("1", after: .upsertRole(.init(name: "anna")))
    if isRestored {
      try await DurableControlPlane.restore(backups + "/1.backup", into: data.path)
    } else {
      var once = configuration
      once.mayBeginBesideBackups = true
      try await data.open(once).close()
    }
    let plane = try await data.open(configuration)
    await plane.close()
    #expect(plane.snapshot().roles().count == (isRestored ? 1 : 0))
  }
}
