import AionServer
import Synchronization
import Testing

@Suite("A control plane that wraps another", .serialized, .timeLimit(.minutes(5)))
struct WrapperTests {
  @Test(
    "A transaction reads as on the wrapped client, and writes through the wrapper",
    arguments: [PlaneKind.remote, .cache, .session])
  func transaction(on kind: PlaneKind) async throws {
    try await kind.run { tested in
      let wrapper = RecordingPlane(tested.plane)
      try await tested.fill(["a": 1])
      try await wrapper.atomically { try await $0.add(1, to: "a") }
      #expect(try await tested.stored == "a=2")
      #expect(wrapper.calls.withLock { $0 } == ["propose"])
    }
  }

  @Test("Transactions that wait for one that meets an outage do not wait for each other")
  func outage() async throws {
    let (proposals, sink) = AsyncStream<CheckedContinuation<Void, Never>>.makeStream()
    let plane = RecordingPlane(InMemoryControlPlane()) { () throws(ClusterError) in
      await withCheckedContinuation { sink.yield($0) }
      throw .outcomeUnknown
    }
    _ = try await plane.base.propose(.raiseFeatureLevel(to: .newest))
    let (drafts, drafted) = AsyncStream<Void>.makeStream()
    // On one actor, a transaction has taken its turn before the next job runs.
    let tasks = (0..<3).map { _ in
      Task { @MainActor in
        try? await plane.atomically { edit in
          try await edit.add(1, to: "a")
          drafted.yield()
        }
      }
    }
    for await _ in drafts.prefix(3) { await MainActor.run {} }
    var waiting = proposals.makeAsyncIterator()
    await waiting.next()?.resume()
    let others = [await waiting.next(), await waiting.next()]
    #expect(plane.calls.withLock { $0.count { $0 == "propose" } } == 3)
    for other in others { other?.resume() }
    for task in tasks { await task.value }
  }
}

private final class RecordingPlane: CommandProposer {
  let base: any CommandProposer
  let calls = Mutex<[String]>([])
  private let hurdle: @Sendable () async throws(ClusterError) -> Void

  init(
    _ base: any CommandProposer,
    hurdle: @escaping @Sendable () async throws(ClusterError) -> Void = {}
  ) {
    self.base = base
    self.hurdle = hurdle
  }

  var wrappedPlane: (any CommandProposer)? { base }
  var now: WallTime { base.now }

  func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied {
    calls.withLock { $0.append("propose") }
    try await hurdle()
    return try await base.propose(batch)
  }

  func read<Answer: Sendable>(
    _ body: (ClusterSnapshot) throws(ClusterError) -> Answer
  ) async throws(ClusterError) -> Answer {
    calls.withLock { $0.append("read") }
    return try await base.read(body)
  }

  func snapshot() async throws(ClusterError) -> ClusterSnapshot { try await base.snapshot() }
}
