import AionCluster
import AionInspection
import AionLog
import AionRaft
import Foundation
import Testing

@Suite("Erasing a secret that was put by mistake")
struct ErasingTests {
  private let folder: DataFolder
  private let secret = Array("correct horse battery staple".utf8)

  init() throws { folder = try DataFolder() }

  /// Puts the secret, takes it into two snapshots and the spare one, and deletes it.
  private func leak(into plane: DurableControlPlane) async throws {
    try await plane.putMetadata([1], value: secret)
    try await plane.compact()
    try await plane.putMetadata([2], value: [2])
    try await plane.compact()
    _ = try await plane.propose(CommandBatch(.deleteMetadata([1])))
  }

  /// The places in the directory that have the secret, unpacked or as they are.
  private func places() throws -> Set<String> {
    let data = try DataDirectory(path: folder.path)
    var found: Set<String> = []
    for (name, bytes) in try folder.contents() where bytes.firstRange(of: secret) != nil {
      found.insert(String(name.prefix { $0 != "/" }))
    }
    var scanner = try LogScanner(data.files, owner: data.owner)
    while let event = try scanner.next() {
      guard case .batch(_, let batch) = event else { continue }
      for case .command(let bytes) in batch.entries.map(\.payload)
      where bytes.firstRange(of: secret) != nil { found.insert("log") }
    }
    let store = try SnapshotStore(reading: data.files, owner: data.owner)
    for index in try store.indexes() where try hasSecret(store.read(at: index)) {
      found.insert("snapshots")
    }
    if let spare = try SpareSnapshot(in: data.files, owner: data.owner).read(), try hasSecret(spare)
    {
      found.insert("spare.snap")
    }
    return found
  }

  private func hasSecret<Directory>(_ snapshot: SnapshotReader<Directory>) throws -> Bool {
    var reader = snapshot
    while let chunk = try reader.next() {
      if chunk.firstRange(of: secret) != nil { return true }
    }
    return false
  }

  @Test(
    "The unpacked files have it before, and not after",
    arguments: [nil, .zero, .mebibytes(64)] as [ByteCount?])
  func erases(historySize: ByteCount?) async throws {
    var configuration = DurableConfiguration(preallocation: .kibibytes(4))
    if let historySize { configuration.historySize = historySize }
    let plane = try await folder.open(configuration)
    try await leak(into: plane)
    #expect(try places().isSuperset(of: ["snapshots", "spare.snap"]))
    #expect(try places().contains("log") == (historySize != .zero))
    try Data(secret).write(to: folder.url("log/00000000000000000001.log.damaged-1"))
    try await plane.compact(erasingHistory: true)
    #expect(try places() == [])
    await plane.close()
    #expect(try places() == [])
    #expect(try DirectoryReader(at: folder.path).verify().findings == [])
    let again = try await folder.open(configuration)
    await again.close()
    #expect(again.snapshot().digest == plane.snapshot().digest)
  }

  @Test("A compaction without the option leaves it in the history")
  func plain() async throws {
    let plane = try await folder.open(DurableConfiguration(preallocation: .kibibytes(4)))
    try await leak(into: plane)
    try await plane.compact()
    await plane.close()
    #expect(try places() == ["log", "snapshots"])
  }

  @Test("A watcher cannot read it from memory, and gets later changes")
  func watchers() async throws {
    let plane = try await DurableControlPlane.open(on: InMemoryDisk())
    try await leak(into: plane)
    let index = try await plane.compact(erasingHistory: true)
    try await plane.putMetadata([3], value: [3])
    var early = plane.changes(from: 1).makeAsyncIterator()
    await #expect(throws: ClusterError.compacted(asked: 1, oldest: index.next)) {
      try await early.next()
    }
    var later = plane.changes(from: index.next).makeAsyncIterator()
    #expect(try await later.next()?.index == index.next)
    await plane.close()
  }

  @Test("A spare snapshot that has no room to be renewed is deleted")
  func staleSpare() async throws {
    let disk = InMemoryDisk()
    let plane = try await DurableControlPlane.open(on: disk)
    try await leak(into: plane)
    #expect(disk.paths.contains("/spare.snap"))
    disk.faults.capacity = .mebibytes(3)
    try await plane.compact(erasingHistory: true)
    #expect(!disk.paths.contains("/spare.snap"))
    await plane.close()
  }
}
