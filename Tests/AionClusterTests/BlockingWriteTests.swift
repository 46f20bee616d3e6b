import AionCluster
import Foundation
import Testing

@Suite("Writes that block the calling thread", .timeLimit(.minutes(5)))
struct BlockingWriteTests {
  private static func role(_ number: Int, limit: Int = 0) -> CommandBatch {
    CommandBatch(
      .upsertRole(ClusterRoleDescriptor(name: "role-\(number)", connectionLimit: UInt32(limit))))
  }

  /// Changes, changes that change nothing, and refusals of each kind; one raises the feature level.
  private static let batches: [CommandBatch] = {
    let table = TableKey(database: .default, relation: 16_384)
    let shard = ShardKey(table: table, shard: 0)
    let placed = ShardDescriptor(
      key: shard, placements: [ShardPlacement(shard: 0, node: "node-a", role: .leader)])
    let long = ClusterRoleDescriptor(name: String(repeating: "x", count: 20 << 20))
    return [
      role(1), role(1), role(1, limit: 7),
      CommandBatch([.dropRole(name: "role-1"), .dropRole(name: "nobody")]),
      CommandBatch([role(2).commands[0]], expecting: 0),
      CommandBatch([]),
      CommandBatch(.upsertRole(long)),
      CommandBatch(.upsertShard(placed)),
      CommandBatch(.upsertNode(NodeDescriptor(id: "node-a", rpcEndpoint: "a:7000"))),
      CommandBatch(.upsertShard(placed)),
      CommandBatch(.transferLeadership(shard, to: "node-b")),
      CommandBatch([.removeShard(shard), role(3).commands[0]]),
      CommandBatch(.removeShard(shard)),
      CommandBatch(.openSession),
    ]
  }()

  @Test("Each batch has the same outcome and state as with the asynchronous call")
  func equalsAsynchronous() async throws {
    let (ours, theirs) = (try DataFolder(), try DataFolder())
    let blocking = try await ours.open()
    let awaiting = try await theirs.open()
    let outcomes = try await onThreads(1) { _ in
      Self.batches.map { blocking.outcomeBlocking(of: $0) }
    }
    for (batch, outcome) in zip(Self.batches, outcomes[0]) {
      #expect(outcome == (await awaiting.outcome(of: batch)), "\(batch)")
    }
    #expect(outcomes[0].contains { (try? $0.get()) == nil })
    #expect(blocking.snapshot().featureLevel == .newest)
    #expect(blocking.snapshot().digest == awaiting.snapshot().digest)
    await blocking.close()
    await awaiting.close()
  }

  @Test("The writes of a single thread are in order and durable, each with its own sync")
  func alone() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(.small)
    let before = plane.status().syncedBatches
    let outcomes = try await onThreads(1) { _ in
      (1...200).map { plane.outcomeBlocking(of: Self.role(7, limit: $0)) }
    }
    let indices = try outcomes[0].map { try $0.get().index }
    #expect(zip(indices, indices.dropFirst()).allSatisfy { $0.next == $1 })
    #expect(plane.status().syncedBatches == before + 201, "one more raises the feature level")
    await plane.close()
    let again = try await folder.open(.small)
    #expect(again.snapshot().role(named: "role-7")?.connectionLimit == 200)
    await again.close()
  }

  @Test("Many threads and tasks write at once, and some are cancelled: each gets its own answer")
  func together() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(.small)
    async let ofThreads = onThreads(32) { thread in
      (1...50).map { plane.outcomeBlocking(of: Self.role(thread, limit: $0)) }
    }
    let tasks = (32..<48).map { number in
      Task {
        var outcomes: [WriteOutcome] = []
        for limit in 1...50 {
          outcomes.append(await plane.outcome(of: Self.role(number, limit: limit)))
        }
        return outcomes
      }
    }
    for task in tasks[8...] { task.cancel() }
    var outcomes = try await ofThreads
    for task in tasks[..<8] { outcomes.append(await task.value) }
    let indices = try outcomes.map { try $0.map { try $0.get().index } }
    #expect(indices.allSatisfy { $0 == $0.sorted() })
    #expect(Set(indices.joined()).count == 40 * 50)
    for task in tasks[8...] {
      #expect(await task.value.allSatisfy { $0 == .failure(.cancelled) || (try? $0.get()) != nil })
    }
    await plane.close()
    let again = try await folder.open(.small)
    for number in 0..<40 {
      #expect(again.snapshot().role(named: "role-\(number)")?.connectionLimit == 50)
    }
    await again.close()
  }

  @Test("Snapshots are written and the log is compacted while only a blocking thread writes")
  func compacts() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(.small)
    async let writing = onThreads(2) { thread in
      (1...500).map { plane.outcomeBlocking(of: Self.role(thread, limit: $0)) }
    }
    for _ in 0..<5 { try await plane.compact() }
    #expect(try await writing.joined().allSatisfy { (try? $0.get()) != nil })
    #expect(try await plane.compact() == plane.snapshot().applied)
    await plane.close()
  }

  @Test("close() answers accepted writes of blocking threads, and refuses the others")
  func closes() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open()
    async let writing = onThreads(8) { thread in
      var acknowledged = 0
      while true {
        let outcome = plane.outcomeBlocking(of: Self.role(thread, limit: acknowledged + 1))
        guard case .success = outcome else { return (acknowledged, outcome) }
        acknowledged += 1
      }
    }
    try await plane.upsertRole(ClusterRoleDescriptor(name: "ada"))
    await plane.close()
    let endings = try await writing
    #expect(endings.allSatisfy { $0.1 == .failure(.closed) })
    let again = try await folder.open()
    for (thread, (acknowledged, _)) in endings.enumerated() {
      let limit = again.snapshot().role(named: "role-\(thread)")?.connectionLimit
      #expect(limit.map(Int.init) ?? 0 == acknowledged)
    }
    await again.close()
  }

  @Test("After a fault of the log, the thread that met it and all later ones get an error")
  func fails() async throws {
    let folder = try DataFolder()
    let plane = try await folder.open(.small)
    // As if another process had taken over the directory. The log checks that when it begins
    // another file.
    try Data("1\n1\n".utf8).write(to: URL(filePath: folder.path + "/LOCK"), options: .atomic)
    let failures = try await onThreads(1) { _ in
      (0..<2_000).lazy.map { plane.outcomeBlocking(of: Self.role($0)) }
        .first { (try? $0.get()) == nil }
    }
    guard case .failure(.storageFailed)? = failures[0] else {
      Issue.record("\(failures)")
      return
    }
    await #expect(throws: ClusterError.self) { try await plane.propose(Self.role(1, limit: 1)) }
    await plane.close()
  }
}
