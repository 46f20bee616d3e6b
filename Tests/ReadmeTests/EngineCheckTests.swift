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

  private static let mistakes: [(MemoryEngine.Flaw, EngineStory)] = [
    (.needsNoFollower, .majority), (.followsInMemory, .followersStore),
    (.leadsInMemory, .leaderStores),
    (.countsLearners, .learners), (.countsNodes, .placings), (.ignoresNextVoters, .nextVoters),
    (.ignoresOldVoters, .nextVoters), (.ignoresNextVoters, .entryForNextVoters),
    (.resumesItsAssignment, .unassigned),
    (.ignoresSeals, .seal), (.forgetsEpochs, .followedEpoch), (.keepsItsTail, .tail),
    (.reportsToldEpoch, .positions),
    (.skipsMissedRows, .equalCopies), (.readsAtOnce, .firstEntry), (.writesWhileFeeding, .feeding),
    (.readsUnacknowledged, .dirtyRead), (.readsWithoutLease, .endOfLease),
    (.derivesAnywhere, .split), (.cutsDamageOff, .damage), (.hidesFailedWrites, .failedWrite),
  ]

  @Test("Each story has a planted mistake")
  func coverage() { #expect(Set(Self.mistakes.map(\.1)) == Set(EngineStory.allCases)) }

  @Test("A story catches its mistake, and not by running out of patience", arguments: mistakes)
  func catches(_ flaw: MemoryEngine.Flaw, in story: EngineStory) async {
    let broken = await #expect(throws: BrokenPromise.self) {
      // On a busy machine a wrong answer may come too late to be seen.
      for _ in 1...3 { try await play(story, with: flaw) }
    }
    #expect(broken?.detail.contains("has not come") == false, "\(broken as Any)")
  }

  @Test("An engine may refuse to start on a damaged copy")
  func damage() async throws { try await play(.damage, with: nil) }

  private func play(_ story: EngineStory, with flaw: MemoryEngine.Flaw?) async throws {
    let network = MemoryNetwork()
    try await story.check(within: .seconds(60)) { try await network.start($0, in: $1, with: flaw) }
  }
}
