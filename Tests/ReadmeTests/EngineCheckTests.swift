import AionEngineChecks
import Testing

@Suite("The checks of an engine's promises", .timeLimit(.minutes(5)))
struct EngineCheckTests {
  @Test("The engine keeps each promise", arguments: EnginePromise.allCases)
  func keeps(_ promise: EnginePromise) async throws {
    let network = MemoryNetwork()
    try await promise.check { node, directory in await network.start(node) }
  }

  @Test(
    "A mistake is found, and its promise named",
    arguments: [
      (MemoryEngine.Flaw.acknowledgesAlone, EnginePromise.majority, "has acknowledged a write"),
      (.ignoresSeals, .seal, "had been told a higher epoch"),
      (.readsWithoutLease, .staleLeader, "has answered a read"),
      (.keepsItsTail, .tail, "only a former leader had"),
    ])
  func finds(_ flaw: MemoryEngine.Flaw, in promise: EnginePromise, detail: String) async {
    let network = MemoryNetwork()
    let broken = await #expect(throws: BrokenPromise.self) {
      try await promise.check { node, _ in await network.start(node, with: flaw) }
    }
    #expect(
      broken?.promise == promise && broken?.detail.contains(detail) == true, "\(broken as Any)")
  }
}
