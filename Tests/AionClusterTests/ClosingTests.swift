import AionCluster
import AionLog
import Foundation
import TestSupport
import Testing

@Suite("What an embedded store leaves when it is closed", .timeLimit(.minutes(5)))
struct ClosingTests {
  private static let numbers = Keyspace<Int>("n/").keyed(by: Int.self)
  private static let batches = 7

  private let folder: DataFolder

  init() throws { folder = try DataFolder() }

  /// Enough to make a replay slow.
  ///
  /// - Returns: The index of each transaction.
  @discardableResult
  private func fill(from start: Int = 0) async throws -> [LogIndex] {
    let store = try await folder.open(DurableConfiguration())
    var indexes: [LogIndex] = []
    for first in (0..<Self.batches).map({ start + 900 * $0 }) {
      try await store.atomically { edit in
        for number in first..<first + 900 { try edit.put(number, at: number, in: Self.numbers) }
      }
      indexes.append(store.snapshot().applied)
    }
    await store.close()
    return indexes
  }

  private func files(under prefix: String) throws -> [String] {
    try folder.contents().keys.filter { $0.hasPrefix(prefix) }.sorted()
  }

  private func watch(
    _ store: DurableControlPlane, from index: LogIndex, count: Int
  ) async throws -> [LogIndex] {
    var indexes: [LogIndex] = []
    for try await change in store.metadataChanges(prefix: Array("n/".utf8), from: index) {
      indexes.append(change.index)
      if indexes.count == count { break }
    }
    return indexes
  }

  private func isCompacted(_ error: ClusterError?) -> Bool {
    if case .compacted? = error { true } else { false }
  }

  @Test("The next opening begins with a snapshot of all writes, which replaces the one before")
  func snapshot() async throws {
    try await fill()
    let last = try await fill(from: 10_000).last
    let store = try await folder.open(DurableConfiguration())
    #expect(store.status().snapshotIndex == last)
    #expect(try await store.count(Self.numbers) == 2 * 900 * Self.batches)
    #expect(try files(under: "snapshots/").count == 1)
    await store.close()
  }

  @Test("A store that is only read keeps its index, its log and its snapshots")
  func onlyRead() async throws {
    let last = try await fill().last
    func data() throws -> [[UInt8]?] {
      let contents = try folder.contents()
      let names = try files(under: "log/0") + files(under: "snapshots/") + [spareSnapshotName]
      return names.map { contents[$0].map { [UInt8]($0) } }
    }
    let before = try data()
    let store = try await folder.open(DurableConfiguration())
    #expect(try await store.get(7, from: Self.numbers) == 7)
    await store.close()
    #expect(store.snapshot().applied == last)
    #expect(try data().elementsEqual(before))
  }

  @Test("Watchers resume from before that snapshot, and go on with the writes since the opening")
  func resumes() async throws {
    var indexes = try await fill() + fill(from: 10_000)
    let store = try await folder.open(DurableConfiguration())
    indexes.append(try await store.put(1, at: -1, in: Self.numbers))
    let (all, late) = (indexes, Array(indexes.suffix(3)))
    async let first = watch(store, from: all[0], count: all.count)
    async let second = watch(store, from: late[0], count: late.count)
    #expect(try await first == all)
    #expect(try await second == late)
    await store.close()
  }

  @Test("An erased history does not come back for a watcher")
  func erased() async throws {
    let indexes = try await fill()
    let store = try await folder.open(DurableConfiguration())
    try await store.compact(erasingHistory: true)
    let error = await #expect(throws: ClusterError.self) {
      try await watch(store, from: indexes[1], count: 1)
    }
    #expect(isCompacted(error))
    #expect(try !files(under: "log/").contains("log/00000000000000000001.log"))
    await store.close()
  }

  @Test("With a corrupt log behind the snapshot, no write is lost, and a watcher must list again")
  func corruptLog() async throws {
    let indexes = try await fill()
    try folder.flip("log/00000000000000000001.log", at: 5_000)
    let store = try await folder.open(DurableConfiguration())
    let events = store.events()
    #expect(try await store.count(Self.numbers) == 900 * Self.batches)
    let error = await #expect(throws: ClusterError.self) {
      try await watch(store, from: indexes[1], count: 1)
    }
    #expect(isCompacted(error))
    await store.close()
    #expect(await events.contains { $0.message.hasPrefix("the history cannot be read") })
  }

  @Test("A corrupt snapshot is reported, and costs no write")
  func corruptSnapshot() async throws {
    try await fill()
    let file = try #require(try files(under: "snapshots/").first)
    try folder.flip(file, at: 5_000)
    let store = try await folder.open(DurableConfiguration())
    #expect(store.recoveryReport.damagedSnapshots.count == 1)
    #expect(store.status().corruptFiles == [file])
    #expect(try await store.count(Self.numbers) == 900 * Self.batches)
    try await store.compact()
    #expect(store.status().corruptFiles == nil)
    await store.close()
  }

  @Test(
    "A watcher whose history is being replayed ends if the store is closed or compacted",
    arguments: [false, true])
  func interruptedReplay(isClosed: Bool) async throws {
    let indexes = try await fill()
    let store = try await folder.open(DurableConfiguration())
    let watcher = Task { try await watch(store, from: indexes[0], count: indexes.count) }
    await Task.yield()
    if isClosed { await store.close() } else { try await store.compact(erasingHistory: true) }
    switch await watcher.result {
    case .success(let seen): #expect(indexes.starts(with: seen))
    case .failure(let error):
      #expect(isClosed ? error as? ClusterError == .closed : isCompacted(error as? ClusterError))
    }
    await store.close()
    try await folder.open(DurableConfiguration()).close()
  }

  @Test("A watcher that comes too late for a replay gets `closed`, because no history is lost")
  func replayAfterClose() async throws {
    let indexes = try await fill()
    let store = try await folder.open(DurableConfiguration())
    await store.close()
    await #expect(throws: ClusterError.closed) {
      try await watch(store, from: indexes[0], count: 1)
    }
    let reopened = try await folder.open(DurableConfiguration())
    #expect(try await watch(reopened, from: indexes[0], count: indexes.count) == indexes)
    await reopened.close()
  }
}

@Suite("A close that cannot leave its snapshot costs no write", .timeLimit(.minutes(5)))
struct FailedClosingTests {
  private let disk = InMemoryDisk()
  private let digest: StateDigest

  /// The log is long enough for a snapshot, and there is none yet.
  init() async throws {
    var configuration = DurableConfiguration(preallocation: .zero)
    configuration.spareLimit = .zero
    let store = try await DurableControlPlane.open(on: disk, configuration: configuration)
    for key in 0..<4 as Range<UInt8> {
      try await store.putMetadata([key], value: [UInt8](repeating: key, count: 256 << 10))
    }
    await store.close()
    digest = store.snapshot().digest
  }

  /// - Returns: Whether the close has left a snapshot.
  private func close(after fault: (InMemoryDisk) -> Void) async throws -> Bool {
    let copy = disk.copy()
    copy.faults.capacity = .gibibytes(4)
    let store = try await DurableControlPlane.open(on: copy)
    fault(copy)
    await store.close()
    copy.crash()
    copy.faults = InMemoryDisk.Faults()
    let again = try await DurableControlPlane.open(on: copy)
    let hasSnapshot = again.status().snapshotIndex > .zero
    #expect(again.snapshot().digest == digest)
    try await again.putMetadata([9], value: [])
    await again.close()
    return hasSnapshot
  }

  @Test("A crash at any of its steps")
  func crash() async throws {
    var steps = 0
    while try await !close(after: { $0.faults.operationsBeforeCrash = steps }) {
      steps += 1
      try #require(steps < 200, "no close leaves a snapshot")
    }
    #expect(steps > 5)
    for later in steps...steps + 15 {
      _ = try await close { $0.faults.operationsBeforeCrash = later }
    }
  }

  @Test("A disk that is full at any of its steps")
  func fullDisk() async throws {
    var outcomes: Set<Bool> = []
    for kibibytes in [0, 2, 4, 6, 8, 12, 16, 32, 8_192] {
      let hasSnapshot = try await close { disk in
        disk.faults.capacity = .gibibytes(4) - (disk.freeSpace ?? .zero) + .kibibytes(kibibytes)
      }
      outcomes.insert(hasSnapshot)
    }
    #expect(outcomes == [false, true])
  }
}
