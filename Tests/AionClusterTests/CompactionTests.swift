import AionCluster
import AionInspection
import AionLog
import Foundation
import Testing

@Suite("Compaction, and readers that follow changes")
struct CompactionTests {
  @Test("compact() writes a snapshot, deletes the log before the previous one, and loses nothing")
  func compacts() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(.small)
    for round in 0..<3 {
      for number in 0..<300 {
        try await plane.upsertRole(
          ClusterRoleDescriptor(name: "role-\(number)", connectionLimit: UInt32(round)))
      }
      let index = try await plane.compact()
      #expect(index == plane.snapshot().applied)
      #expect(plane.status().snapshotIndex == index)
    }
    let log = try FileManager.default.contentsOfDirectory(atPath: folder.path + "/log")
    #expect(!log.contains("00000000000000000001.log"))
    let digest = plane.snapshot().digest
    await plane.close()
    let again = try await folder.open(.small)
    #expect(again.snapshot().digest == digest)
    await again.close()
  }

  @Test(
    "One compact() removes damage, whether or not an opening has seen it",
    arguments: [
      "log/00000000000000000001.log", "snapshots/00000000000000000010.snap", "spare.snap", "group",
    ], [false, true])
  func heals(file: String, isReopened: Bool) async throws {
    let folder = try DataFolder()
    var plane = try await folder.open()
    for number in 0..<8 { try await plane.upsertRole(ClusterRoleDescriptor(name: "r\(number)")) }
    if !file.hasPrefix("log") { try await plane.compact() }
    if isReopened { await plane.close() }
    try folder.flip(file, at: file.hasPrefix("log") ? 500 : 30)
    #expect(try !DirectoryReader(at: folder.path).verify().isIntact)
    if isReopened { plane = try await folder.open() }
    try await plane.compact()
    #expect(try DirectoryReader(at: folder.path).verify().findings == [])
    await plane.close()
    #expect(try DirectoryReader(at: folder.path).state().roles().count == 8)
  }

  @Test(
    "One compact() frees what was deleted, or says why not",
    arguments: ["no old files", "of history", "recent history", "no second copy"])
  func frees(reason: String) async throws {
    var configuration = DurableConfiguration()
    if reason != "recent history" {
      configuration.historySize = reason == "of history" ? .mebibytes(64) : .zero
    }
    if reason == "no second copy" { configuration.spareLimit = .zero }
    let disk = InMemoryDisk()
    disk.faults.capacity = .mebibytes(1_024)
    let plane = try await DurableControlPlane.open(on: disk, configuration: configuration)
    var random = SplitMix64(seed: 1)
    let value = (0..<32_768).flatMap { _ in withUnsafeBytes(of: random.next()) { Array($0) } }
    for key in 0..<12 as Range<UInt8> { try await plane.putMetadata([key], value: value) }
    try await plane.compact()
    try await plane.propose(CommandBatch((0..<12).map { .deleteMetadata([$0]) }))
    try await plane.compact()
    let used = ByteCount.mebibytes(1_024) - (try #require(disk.freeSpace))
    #expect((used < .kibibytes(64)) == (reason == "no old files"), "\(used)")
    await plane.close()
    #expect(await plane.events().contains { $0.fields["kept"]?.contains(reason) == true })
  }

  @Test(
    "By default the first state can be replayed after many snapshots", arguments: [false, true])
  func keepsHistory(isTurnedOff: Bool) async throws {
    let folder = try DataFolder()
    var configuration = DurableConfiguration(preallocation: .zero)
    if isTurnedOff { configuration.historySize = .zero }
    let plane = try await folder.open(configuration)
    let first = try await plane.propose(.upsertRole(ClusterRoleDescriptor(name: "first"))).index
    for number in 0..<4 {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
      try await plane.compact()
    }
    await plane.close()
    let state = try? DirectoryReader(at: folder.path).state(at: first)
    #expect(state?.roles().count == (isTurnedOff ? nil : 1))
  }

  @Test("A set size of the history keeps its time of 30 days")
  func historyTime() {
    var configuration = DurableConfiguration()
    #expect(configuration.historyTime == .seconds(86_400))
    configuration.historySize = .gibibytes(1)
    #expect(configuration.historyTime == .seconds(30 * 86_400))
  }

  @Test("A second compact() without writes between writes no new snapshot")
  func compactsOnce() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    try await plane.upsertRole(ClusterRoleDescriptor(name: "ada"))
    let first = try await plane.compact()
    #expect(try await plane.compact() == first)
    await plane.close()
  }

  @Test("compact() includes all earlier writes, also if an older snapshot is being written")
  func compactsAgain() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    for number in 0..<20 {
      async let older = plane.compact()
      for name in ["a-\(number)", "b-\(number)"] {
        try await plane.upsertRole(ClusterRoleDescriptor(name: name))
      }
      #expect(try await plane.compact() == plane.snapshot().applied)
      _ = try await older
    }
    await plane.close()
  }

  @Test("The status has the reason why a snapshot was not written, until one is")
  func failure() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    try await plane.upsertRole(ClusterRoleDescriptor(name: "ada"))
    let snapshots = folder.path + "/snapshots"
    let name = "\(snapshots)/\(String(format: "%020d", plane.snapshot().applied.rawValue)).snap"
    // A directory has the snapshot's name.
    try FileManager.default.createDirectory(atPath: name, withIntermediateDirectories: false)
    let error = await #expect(throws: ClusterError.self) { try await plane.compact() }
    #expect(plane.status().snapshotFailure == error)
    try FileManager.default.removeItem(atPath: name)
    try await plane.compact()
    #expect(plane.status().snapshotFailure == nil)
    await plane.close()
  }

  @Test("Snapshots are written in the background by size, while writes continue")
  func automatic() async throws {
    let folder = try DataFolder()
    var configuration = DurableConfiguration.small
    configuration.snapshotAfter = .kibibytes(8)
    let plane = try await folder.open(configuration)
    for number in 0..<1_000 {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
    }
    let digest = plane.snapshot().digest
    await plane.close()
    let snapshots = try FileManager.default.contentsOfDirectory(
      atPath: folder.path + "/snapshots")
    #expect((1...2).contains(snapshots.count))
    let again = try await folder.open(configuration)
    #expect(again.snapshot().digest == digest)
    await again.close()
  }

  @Test("A reader that takes a snapshot and then each change has the same digest")
  func follows() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    try await plane.upsertRole(ClusterRoleDescriptor(name: "before"))
    var follower = ClusterState(plane.snapshot())
    let changes = plane.changes(from: follower.snapshot.applied.next)
    let writer = Task {
      for number in 0..<500 {
        try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
      }
    }
    var iterator = changes.makeAsyncIterator()
    for _ in 0..<500 {
      let change = try #require(try await iterator.next())
      let isAlike = follower.apply(change)
      #expect(isAlike, "at index \(change.index)")
    }
    try await writer.value
    #expect(follower.snapshot.digest == plane.snapshot().digest)
    await plane.close()
    await #expect(throws: ClusterError.closed) { try await iterator.next() }
  }

  @Test("A reader can stop and continue at any index, also after the plane was opened again")
  func resumes() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    for number in 0..<10 {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
    }
    var first = plane.changes(from: 1).makeAsyncIterator()
    var last: LogIndex = 0
    // The first change raises the feature level.
    for _ in 0..<5 { last = try #require(try await first.next()).index }
    await plane.close()
    let again = try await folder.open()
    var second = again.changes(from: last.next).makeAsyncIterator()
    for number in 4..<10 {
      let change = try #require(try await second.next())
      #expect(
        change.batch.commands == [.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))])
      #expect(change.proposedAt > .epoch, "its entry says when")
    }
    await again.close()
  }

  @Test("A reader that needs dropped changes gets the index at which the kept ones begin")
  func tooLate() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(DurableConfiguration(keptChanges: 10))
    for number in 0..<50 {
      try await plane.upsertRole(ClusterRoleDescriptor(name: "role-\(number)"))
    }
    var late = plane.changes(from: 1).makeAsyncIterator()
    do {
      _ = try await late.next()
      Issue.record("changes that are gone were given out")
    } catch ClusterError.compacted(let asked, let oldest) {
      #expect(asked == 1)
      var onTime = plane.changes(from: oldest).makeAsyncIterator()
      #expect(try await onTime.next()?.index == oldest)
    }
    await plane.close()
  }

  @Test("A cancelled reader stops waiting")
  func cancelled() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    let next = plane.snapshot().applied.next
    let follower = Task {
      var iterator = plane.changes(from: next).makeAsyncIterator()
      return try await iterator.next()
    }
    follower.cancel()
    await #expect(throws: ClusterError.cancelled) { try await follower.value }
    await plane.close()
  }
}
