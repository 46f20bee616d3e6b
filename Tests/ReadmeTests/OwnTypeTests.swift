import AionCluster
import Synchronization
import Testing

struct LoggingPlane: CommandProposer {
  let base: any CommandProposer
  let log: @Sendable (CommandBatch) -> Void

  var wrappedPlane: (any CommandProposer)? { base }
  var now: WallTime { base.now }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    log(batch)
    return try await base.propose(batch)
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    try await base.read(body)
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await base.snapshot() }
}

final class VisitCounter {
  let visits = Keyspace<Int>("visits/")
  var page = "home"

  func count(on plane: any CommandProposer) async throws {
    try await plane.atomically { edit in try await self.addVisit(in: edit) }
  }

  nonisolated(nonsending) func addVisit(in edit: AtomicEdit) async throws {
    let count = try await edit.get(page, from: visits) ?? 0
    try edit.put(count + 1, at: page, in: visits)
  }
}

@Suite("The article's wrapper and class")
struct OwnTypeTests {
  @Test("The class counts, and the wrapper sees each of its writes")
  func counting() async throws {
    let base = InMemoryControlPlane()
    _ = try await base.propose(.raiseFeatureLevel(to: .newest))
    let writes = WriteCount()
    let plane = LoggingPlane(base: base) { _ in writes.count.withLock { $0 += 1 } }
    let counter = VisitCounter()
    try await counter.count(on: plane)
    try await counter.count(on: plane)
    #expect(try await plane.get("home", from: counter.visits) == 2)
    #expect(writes.count.withLock { $0 } == 2)
  }
}

private final class WriteCount: Sendable {
  let count = Mutex(0)
}
