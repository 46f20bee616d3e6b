import AionCluster
import Foundation
import TestSupport
import Testing

@Suite("What the releases have written")
struct ReleasedDirectoryTests {
  /// Checks that the directory has the digest that its backup has recorded, and takes writes.
  private func state(of release: String) async throws -> ClusterSnapshot {
    let folder = try DataFolder()
    let fixture = Checkout.file("fixtures/releases/\(release)").path
    try FileManager.default.copyItem(atPath: fixture + "/member", toPath: folder.path)
    let plane = try await folder.open(DurableConfiguration(nodeID: "a"))
    let state = plane.snapshot()
    #expect(try state.digest == CatalogBackup(path: fixture + "/backup").snapshot.digest)
    #expect(plane.status().snapshotIndex > 0)
    try await plane.putMetadata([1], value: [])
    await plane.close()
    return state
  }

  @Test("A directory of 0.3.0 opens whole, with its tables, metadata and seals")
  func levelTwo() async throws {
    let state = try await state(of: "0.3.0")
    #expect(state.featureLevel == 2 && state.tables().count == 6 && state.shardCount == 20)
    #expect(state.metadata(Array("schema".utf8), in: 3)?.value == Array("v3".utf8))
    #expect(!state.shardChanges().isEmpty)
  }

  @Test("A directory of 0.4.0 opens whole, with the tables that it keeps or has brought back")
  func levelThree() async throws {
    let state = try await state(of: "0.4.0")
    #expect(state.featureLevel == 3)
    #expect(state.tables().map(\.name).sorted() == ["back", "back", "orders", "orders"])
    #expect(state.keptObjects().map(\.table?.name) == ["kept", "kept"])
    #expect(state.shardCount == 10)
  }

  @Test("A directory of 0.5.0 opens whole, with its timelines and the stamps of disks")
  func levelFour() async throws {
    let state = try await state(of: "0.5.0")
    #expect(state.featureLevel == 4)
    #expect(state.shardCount == 10)
    #expect(state.lastTimeline != nil)
    #expect(!state.diskEvidence(of: "x").stamps.isEmpty)
  }

  @Test("A directory of 0.6.0 opens whole, from its interim snapshot and the conditions after it")
  func levelFive() async throws {
    let state = try await state(of: "0.6.0")
    #expect(state.featureLevel == 5)
    #expect(state.metadata(Array("plan/3".utf8))?.value == Array("gold".utf8))
    for database in [2, 3] as [DatabaseID] {
      let keys = state.metadata(prefix: [], in: database).entries.map(\.key)
      #expect(keys == [Array("seat/\(database)/ben".utf8)])
    }
  }

  @Test("A directory of 0.7.0 opens whole, with its room and the writes under a hold")
  func levelSix() async throws {
    let state = try await state(of: "0.7.0")
    #expect(state.featureLevel == 6)
    #expect(state.metadataRoom == .mebibytes(512))
    #expect(state.metadata(prefix: Array("done/".utf8)).entries.count == 2)
  }

  @Test("A directory of 0.8.0 opens whole, with its expiries, sequences and hidden keys")
  func levelSeven() async throws {
    let state = try await state(of: "0.8.0")
    #expect(state.featureLevel == 7)
    let keys = state.metadata(prefix: []).entries.map { String(decoding: $0.key, as: UTF8.self) }
    #expect(keys == ["login/2", "login/3", "used/2", "used/3", "worker/2", "worker/3"])
    #expect(state.expiries.count == 8)
    #expect(state.hiddenKeys.count == 2)
    #expect(state.sequences.elements.map(\.value.record.next) == [8, 8])
    #expect(state.keyClaims.count == 4)
  }

  @Test("A directory of 0.9.0 opens whole, with its indexes and their misplaced dates")
  func levelEight() async throws {
    let state = try await state(of: "0.9.0")
    #expect(state.featureLevel == 8)
    #expect(state.indexRecords.count == 4)
    #expect(state.indexEntries.count == 8)
    #expect(state.flawOfIndexes == nil)
    #expect(state.expiries.count == 2)
  }

  @Test(
    "A scheduled backup is known by its name, and has the state",
    arguments: ["0.6.0", "0.7.0", "0.8.0", "0.9.0"])
  func scheduled(by release: String) throws {
    let fixture = Checkout.file("fixtures/releases/\(release)").path
    let name = try #require(
      try FileManager.default.contentsOfDirectory(atPath: fixture + "/scheduled").first)
    let state = try CatalogBackup(path: "\(fixture)/scheduled/\(name)").snapshot
    #expect(BackupFile(name: name)?.index == state.applied)
    #expect(try state.digest == CatalogBackup(path: fixture + "/backup").snapshot.digest)
  }

  @Test("The spare snapshot of 0.5.0 makes up for a damaged snapshot and log")
  func spare() async throws {
    let folder = try DataFolder()
    let fixture = Checkout.file("fixtures/releases/0.5.0").path
    try FileManager.default.copyItem(atPath: fixture + "/member", toPath: folder.path)
    for part in ["snapshots", "log"] {
      for name in try FileManager.default.contentsOfDirectory(atPath: "\(folder.path)/\(part)") {
        let file = URL(filePath: "\(folder.path)/\(part)/\(name)")
        var bytes = try Data(contentsOf: file)
        bytes[600] ^= 1
        try bytes.write(to: file)
      }
    }
    let plane = try await folder.open(DurableConfiguration(nodeID: "a"))
    #expect(plane.recoveryReport.usedSpare != nil)
    #expect(try plane.snapshot().digest == CatalogBackup(path: fixture + "/backup").snapshot.digest)
    await plane.close()
  }
}
