import AionCluster
import AionInspection
import Foundation
import Testing

@Suite("An embedded directory that is put back")
struct PutBackTests {
  private let original: DataFolder
  private let copy: DataFolder
  private let copied: ClusterSnapshot
  private let cluster: ClusterID
  /// The state of the original, after writes that the copy lacks.
  private let lost: ClusterSnapshot

  init() async throws {
    original = try DataFolder()
    var plane = try await original.open(.small)
    _ = try await plane.propose(.openSession)
    for number in 1...3 as ClosedRange<UInt8> { try await plane.putMetadata([1], value: [number]) }
    await plane.close()
    copied = plane.snapshot()
    cluster = plane.status().clusterID
    copy = try original.copy()
    plane = try await original.open(.small)
    _ = try await plane.createDatabase(.init(name: "lost", owner: "anna"))
    for _ in 1...5 { try await plane.putMetadata([2], value: []) }
    await plane.close()
    lost = plane.snapshot()
  }

  private func write(
    to folder: DataFolder, _ configuration: DurableConfiguration = .small
  )
    async throws -> LogIndex
  {
    let plane = try await folder.open(configuration)
    try await plane.putMetadata([1], value: [9])
    await plane.close()
    return plane.snapshot().applied
  }

  @Test("Its first write gets a new index and new ids, and it keeps its identity and sessions")
  func skips() async throws {
    let plane = try await copy.open(.small)
    let created = try await plane.createDatabase(.init(name: "new", owner: "anna"))
    let event = await plane.events().first { $0.message.contains("has skipped") }
    await plane.close()
    #expect(lost.database(created.id) == nil)
    #expect(plane.snapshot().applied > lost.applied)
    #expect(event?.fields["after"] == "\(copied.applied)")
    #expect(plane.snapshot().sessions() == copied.sessions())
    #expect(!plane.snapshot().awaitsConfirmation)
    #expect(plane.status().clusterID == cluster)
    #expect(try await write(to: copy) == plane.snapshot().applied.next.next)
  }

  @Test("A transaction from before the skip is in doubt, and one from after it is not")
  func transactions() async throws {
    let scope = TxnScope.singleShard(ShardKey(database: 1, relation: 1, shard: 0))
    var plane = try await original.open(.small)
    let txn = try await plane.begin(scope)
    await plane.close()
    let later = try original.copy()
    plane = try await later.open(.small)
    await #expect(throws: Refusals.transactionInDoubt(txn)) { try await plane.abort(txn) }
    let unknown = TxnID(txn.rawValue + 1)
    await #expect(throws: Refusals.transactionInDoubt(unknown)) { try await plane.record(unknown) }
    try await plane.abort(txn, force: true)
    try await plane.abort(plane.begin(scope))
    await plane.close()
  }

  @Test("The same copy, put back a second time, passes what the first has given out")
  func twice() async throws {
    let again = try copy.copy()
    let first = try await write(to: copy)
    #expect(try await write(to: again) > first)
  }

  @Test("A watcher of the original must list again", arguments: [false, true])
  func watcher(hasFilter: Bool) async throws {
    let plane = try await copy.open(.small)
    let error = await #expect(throws: ClusterError.self) {
      if hasFilter {
        _ = try await plane.metadataChanges(prefix: [2], from: lost.applied.next).first { _ in true
        }
      } else {
        _ = try await plane.changePage(from: lost.applied.next)
      }
    }
    await plane.close()
    guard case .compacted(_, let oldest)? = error else { throw try #require(error) }
    #expect(oldest > lost.applied)
  }

  @Test("A copy that is only read keeps its state and its files, and skips later")
  func onlyRead() async throws {
    func files() throws -> [String: Data] {
      // Every opening keeps its notes in these three.
      try copy.contents().filter { !["LOCK", "reach", "saved-backups"].contains($0.key) }
    }
    try FileManager.default.removeItem(at: copy.url("spare.snap"))
    let before = try files()
    let plane = try await copy.open(.small)
    #expect(try await plane.metadata([1])?.value == [3])
    await plane.close()
    #expect(plane.snapshot().applied == copied.applied)
    #expect(plane.snapshot().digest == copied.digest)
    let after = try files()
    #expect(Set(before.keys).union(after.keys).filter { before[$0] != after[$0] } == [])
    #expect(try await write(to: copy) > lost.applied)
  }

  @Test("One opening with `isMoved` accepts it as it is")
  func moved() async throws {
    var configuration = DurableConfiguration.small
    configuration.isMoved = true
    try await copy.open(configuration).close()
    #expect(try await write(to: copy).rawValue == copied.applied.rawValue + 2)
  }

  @Test("A repair does not hide that it is a copy")
  func repaired() async throws {
    let new = try DataFolder()
    try DirectoryReader(at: copy.path).repair(into: new.path)
    #expect(try await write(to: new) > lost.applied)
  }

  @Test("Its history can be read on both sides of the skip")
  func history() async throws {
    let beforeSkip = DurableControlPlane.now
    let last = try await write(to: copy)
    let reader = try DirectoryReader(at: copy.path)
    #expect(try reader.verify().isIntact)
    #expect(try reader.state(at: copied.applied).digest == copied.digest)
    #expect(try reader.state(atTime: beforeSkip).digest == copied.digest)
    #expect(try reader.state().applied == last)
    let refusal = #expect(throws: ClusterError.self) { try reader.state(at: lost.applied) }
    #expect(refusal?.message.contains("skips from entry \(copied.applied)") == true)
    var indexes: [LogIndex] = []
    try reader.forEachEntry { indexes.append($0.index) }
    #expect(indexes.suffix(2) == [copied.applied, last])
  }

  @Test("The snapshot of the skip may be lost, because the spare one stands in")
  func spare() async throws {
    let last = try await write(to: copy)
    for name in try copy.contents().keys where name.hasPrefix("snapshots/") {
      try FileManager.default.removeItem(at: copy.url(name))
    }
    #expect(try await write(to: copy) == last.next.next)
  }
}
