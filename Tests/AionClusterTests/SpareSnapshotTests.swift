import AionCluster
import AionInspection
import AionLog
import Foundation
import TestSupport
import Testing

@Suite("A lone directory keeps a second copy of its state", .timeLimit(.minutes(10)))
struct SpareSnapshotTests {
  private static let tiny = DurableConfiguration(segmentSize: ByteCount(600), preallocation: .zero)
  private static let segment = "log/00000000000000000001.log"

  /// Several segments. With two compactions, the beginning of the log is gone.
  private func write(to plane: DurableControlPlane, compactions: Int = 0) async throws {
    for number in 0..<8 {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
      if [7, 4].prefix(compactions).contains(number) { try await plane.compact() }
    }
    await plane.close()
  }

  @Test("No changed byte of a closed directory costs a write", arguments: [0, 2])
  func everyByte(compactions: Int) async throws {
    let disk = InMemoryDisk()
    disk.mark = 1
    var configuration = Self.tiny
    configuration.preallocation = ByteCount(600)
    let plane = try await DurableControlPlane.open(on: disk, configuration: configuration)
    try await write(to: plane, compactions: compactions)
    for path in disk.paths {
      let bytes = try #require(disk.contents(of: path))
      for offset in bytes.indices {
        var changed = bytes
        changed[offset] ^= 1 << (offset % 8)
        let copy = disk.copy()
        copy.setContents(of: path, to: changed)
        // The second opening finds what the first one has left.
        for _ in 0..<TestRun.count(full: 2, quick: offset.isMultiple(of: 16) ? 2 : 1) {
          await #expect(throws: Never.self, "\(path), byte \(offset)") {
            let again = try await DurableControlPlane.open(on: copy, configuration: configuration)
            await again.close()
            try #require(again.snapshot().digest == plane.snapshot().digest)
            try #require(again.snapshot().applied > plane.snapshot().applied)
          }
        }
      }
    }
  }

  @Test("Nor does a repair, a restore or a reader lose a write by one", arguments: [0, 2])
  func everyByteOffline(compactions: Int) async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(Self.tiny)
    try await write(to: plane, compactions: compactions)
    let state = plane.snapshot()
    let repaired = folder.folder + "/repaired"
    for (name, bytes) in try folder.contents() where name != "LOCK" {
      for offset in stride(from: 0, to: bytes.count, by: TestRun.count(full: 5, quick: 97)) {
        let place: Comment = "\(name), byte \(offset)"
        try folder.flip(name, at: offset)
        #expect(try Examination(of: DataDirectory(path: folder.path)).verdict == .damaged, place)
        #expect(try DirectoryReader(at: folder.path).state().digest == state.digest, place)
        #expect(
          try SurvivingDirectories(in: [folder.path]).newest.last.index == state.applied, place)
        let data = try DataDirectory(path: folder.path)
        try RepairPlan(for: data).write(
          from: data, into: repaired, acceptingLossFrom: nil, now: plane.now)
        #expect(try DirectoryReader(at: repaired).state().digest == state.digest, place)
        try FileManager.default.removeItem(atPath: repaired)
        try folder.flip(name, at: offset)
      }
    }
  }

  @Test("A crash while the opening works around damage costs no write", arguments: [false, true])
  func crashInWorkaround(isInHeader: Bool) async throws {
    let disk = InMemoryDisk()
    disk.mark = 1
    let plane = try await DurableControlPlane.open(on: disk, configuration: Self.tiny)
    try await write(to: plane)
    let newest = try #require(disk.paths.last { $0.hasSuffix(".log") })
    var bytes = try #require(disk.contents(of: newest))
    bytes[isInHeader ? 50 : bytes.count - 1] ^= 1
    disk.setContents(of: newest, to: bytes)
    for operations in 0... {
      let copy = disk.copy()
      copy.faults.operationsBeforeCrash = operations
      await (try? await DurableControlPlane.open(on: copy, configuration: Self.tiny))?.close()
      guard copy.interruption != nil else { break }
      copy.crash(.sectors(seed: UInt64(operations)))
      let again = try await DurableControlPlane.open(on: copy, configuration: Self.tiny)
      await again.close()
      #expect(again.snapshot().digest == plane.snapshot().digest, "operation \(operations)")
    }
  }

  @Test("The opening says what it has worked around")
  func reported() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    try await write(to: plane)
    try folder.flip(Self.segment, at: 500)
    let again = try await folder.open()
    await again.close()
    #expect(again.recoveryReport.usedSpare == plane.snapshot().applied)
    #expect(again.recoveryReport.coveredDamage.map(\.file) == [Self.segment])
    #expect(await again.events().contains { $0.fields["file"] == Self.segment })
  }

  @Test("The status names a corrupt segment until a compaction has deleted it")
  func named() async throws {
    let folder = try DataFolder()
    try await write(to: try await folder.open())
    try folder.flip(Self.segment, at: 500)
    let store = try await folder.open()
    #expect(store.status().corruptFiles == [Self.segment])
    try await store.putMetadata([1], value: [2])
    #expect(store.status().corruptFiles == [Self.segment])
    try await store.compact()
    #expect(store.status().corruptFiles == nil)
    await store.close()
  }

  @Test("The changes reach back as far as without a spare snapshot")
  func history() async throws {
    let folder = try DataFolder()
    for _ in 0..<4 { try await write(to: try await folder.open(Self.tiny)) }
    let plane = try await folder.open()
    #expect(try await plane.changePage(from: 1).changes.first?.index == 2)
    await plane.close()
    #expect(try DirectoryReader(at: folder.path).state(at: 3).roles().count == 1)
  }

  @Test("Damage after the spare snapshot is refused, also if `reach` still says closed")
  func laterWrites() async throws {
    let folder = try DataFolder()
    let configuration = DurableConfiguration(preallocation: .zero)
    try await write(to: try await folder.open(configuration))
    let old = try folder.contents()
    try await write(to: try await folder.open(configuration))
    for name in ["reach", "spare.snap"] { try old[name]?.write(to: folder.url(name)) }
    try folder.flip(Self.segment, at: try #require(old[Self.segment]).count + 400)
    try await folder.expectRefusal(saying: Self.segment)
  }

  @Test("There is none above the limit, nor after a storage failure", arguments: [false, true])
  func none(hasFailed: Bool) async throws {
    let disk = InMemoryDisk()
    var configuration = DurableConfiguration()
    if !hasFailed { configuration.spareLimit = .kibibytes(1) }
    let plane = try await DurableControlPlane.open(on: disk, configuration: configuration)
    try await plane.putMetadata([1], value: Array(repeating: 0, count: 2_000))
    disk.faults.failsSync = hasFailed
    _ = try? await plane.putMetadata([2], value: [])
    disk.faults.failsSync = false
    await plane.close()
    #expect(!disk.paths.contains("/spare.snap"))
  }

  @Test("Outgrowing it is an event, unless it is turned off", arguments: [0, 1_024])
  func outgrown(limit: Int) async throws {
    var configuration = DurableConfiguration()
    configuration.spareLimit = ByteCount(limit)
    let plane = try await DurableControlPlane.open(on: InMemoryDisk(), configuration: configuration)
    let events = plane.events()
    try await plane.putMetadata([1], value: Array(repeating: 0, count: 2_000))
    for _ in 0..<2 { try await plane.compact() }
    await plane.close()
    var count = 0
    for await event in events where event.message.contains("too large for a spare") { count += 1 }
    #expect(count == (limit == 0 ? 0 : 1))
  }

  @Test("A disk without room for it is an event")
  func noRoom() async throws {
    let disk = InMemoryDisk()
    disk.faults.capacity = .mebibytes(3)
    let plane = try await DurableControlPlane.open(on: disk)
    let events = plane.events()
    try await plane.putMetadata([1], value: [])
    try await plane.compact()
    await plane.close()
    #expect(await events.contains { $0.message.contains("no room to renew the spare") })
  }

  @Test("By default, a store that fills its room with the smallest entries keeps one")
  func defaultLimit() async throws {
    let plane = try await DurableControlPlane.open(on: InMemoryDisk())
    try await plane.putMetadata([1], value: [])
    await plane.close()
    let state = plane.snapshot()
    let entries = Limits.metadataLength.bytes / state.metadataLength.bytes
    #expect(entries * state.estimatedSize.bytes < DurableConfiguration().spareLimit.bytes)
  }

  @Test("A running control plane writes one")
  func whileRunning() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    try await withThrowingDiscardingTaskGroup { tasks in
      for _ in 0..<1_000 { tasks.addTask { try await plane.putMetadata([1], value: []) } }
    }
    try await waitUntil { FileManager.default.fileExists(atPath: folder.url("spare.snap").path) }
    #expect(try CatalogBackup(path: folder.url("spare.snap").path).snapshot.applied >= 1_000)
    await plane.close()
  }

  @Test(
    "It is due by count or by age, and later for a large catalog",
    arguments: [
      (0, 9_999, 0, false), (999, 59, 0, false), (1_000, 0, 0, true), (1, 60, 0, true),
      (1_000_000, 255, 64, false), (1, 256, 64, true),
    ])
  func schedule(entries: UInt64, seconds: Int, mebibytes: Int, isDue: Bool) {
    var schedule = SpareSchedule(after: .zero)
    let start = ContinuousClock.now
    let turns = [0, seconds, seconds].count {
      schedule.takeTurn(
        applied: LogIndex(entries), catalogSize: .mebibytes(mebibytes), now: start + .seconds($0))
    }
    #expect(turns == (isDue ? 1 : 0))
  }
}
