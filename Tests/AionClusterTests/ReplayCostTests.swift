import AionCluster
import AionInspection
import Testing

@Suite("The cost of a replay decides on a snapshot", .timeLimit(.minutes(5)))
struct ReplayCostTests {
  private let batch = CommandBatch((0..<1_000).map { .putMetadata([UInt8($0 % 8)], value: []) })

  @Test("A key in a batch counts for more than an entry, and a higher setting waits longer")
  func counting() throws {
    let log = InMemoryLog()
    let changes = try log.changes(from: log.propose(batch).index)
    for (setting, batches) in [(ByteCount.mebibytes(256), 88), (.mebibytes(512), 175)] {
      var cost = ReplayCost(replayed: .zero, through: .zero, snapshotAfter: setting)
      for _ in 1..<batches { cost.count(changes) }
      #expect(!cost.isSnapshotDue(for: log.snapshot()))
      cost.count(changes)
      #expect(cost.isSnapshotDue(for: log.snapshot()))
      cost.noteSnapshot(at: .zero)
      var later = log.snapshot()
      #expect(!cost.isSnapshotDue(for: later))
      later.applied = 3_000_000
      #expect(cost.isSnapshotDue(for: later))
    }
  }

  @Test("A snapshot waits for as much log as it takes, unless that would be slow to replay")
  func waiting() {
    var state = InMemoryLog().snapshot()
    func log(by setting: ByteCount) -> ByteCount {
      ReplayCost(replayed: .zero, through: .zero, snapshotAfter: setting)
        .logWorthWaiting(for: .mebibytes(2_000), of: state)
    }
    state.applied = 2_000
    #expect(log(by: .mebibytes(256)) == .mebibytes(2_000))
    #expect(log(by: .gibibytes(64)) == .mebibytes(2_000))
    #expect(log(by: .mebibytes(64)) == .mebibytes(500))
    state.applied = 200_000
    #expect(log(by: .mebibytes(256)) == .zero)
  }

  @Test("The entries that conditions go through count, also if their batch is refused")
  func conditions() throws {
    let log = InMemoryLog()
    _ = try log.propose(batch)
    let stale = StateCondition.metadata(prefix: [1], hasCount: 1, highestIndex: 1)
    _ = try? log.propose(CommandBatch([.check(stale), .putMetadata([1], value: [])]))
    var state = log.snapshot()
    #expect(state.checkedEntryTotal == 1)
    var cost = ReplayCost(replayed: .zero, through: .zero, snapshotAfter: .mebibytes(256))
    #expect(!cost.isSnapshotDue(for: state))
    state.checkedEntryTotal = 2_000 * 20_000
    #expect(cost.isSnapshotDue(for: state))
    cost.noteSnapshot(at: state.applied, checkedEntryTotal: state.checkedEntryTotal)
    #expect(!cost.isSnapshotDue(for: state))
  }

  @Test("A control plane takes it long before its setting says, and keeps all of its history")
  func plane() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(DurableConfiguration())
    let first = try await plane.putMetadata([1], value: [2])
    for _ in 0..<90 { try await plane.propose(batch) }
    while plane.status().snapshotIndex == .zero {
      try Task.checkCancellation()
      await Task.yield()
    }
    await plane.close()
    let reader = try DirectoryReader(at: folder.path)
    #expect(try reader.state(at: first).metadata([1])?.value == [2])
    #expect(try reader.verify().findings == [])
  }
}
