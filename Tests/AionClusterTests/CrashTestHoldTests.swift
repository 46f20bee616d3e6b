import AionCluster
import Testing

@Suite("Crash tests of code under a hold")
struct CrashTestHoldTests {
  private struct Wrong: Error {}

  private let owners = Keyspace<HoldOwner>("owner/")
  private let numbers = Keyspace<Int>("n/")
  private let ttl = Duration.seconds(3_600)

  @Test("The hold that a crash has left behind is taken over at once")
  func takeover() async throws {
    var leftBehind = 0
    try await CrashTest().run { plane in
      try await plane.whileHolding("job", in: owners, ttl: ttl) { _ in
        _ = try await plane.put(1, at: "a", in: numbers)
      }
    } check: { plane, _ in
      leftBehind += try await plane.count(owners)
      try await plane.whileHolding("job", in: owners, waitingAtMost: .zero) { _ in }
    }
    #expect(leftBehind > 0)
  }

  /// Runs the program, and returns the keys that it has written in each run with a lost hold.
  private func keysAfterLosses(
    in program: @Sendable (DurableControlPlane) async throws -> Void
  ) async throws -> [[String]] {
    var seen: [[String]] = []
    try await CrashTest(faults: .lostHolds).run { plane in
      try await program(plane)
    } check: { plane, point in
      guard point.description.contains("was lost") else { return }
      try #require(!point.hasProgramReturned)
      seen.append(try plane.snapshot().list(numbers).map(\.key))
    }
    return seen
  }

  @Test("The hold is lost before each write under it, and before no other")
  func eachWrite() async throws {
    let seen = try await keysAfterLosses { plane in
      try await plane.put(1, at: "a", in: numbers)
      try await plane.whileHolding("job", in: owners, ttl: ttl) { hold in
        try await plane.put(1, at: "b", in: numbers)
        try await plane.outsideHold { try await plane.put(1, at: "c", in: numbers) }
        try await plane.atomically { try $0.put(1, at: "d", in: numbers) }
        try await Task.detached {
          try await hold.atomically { try $0.put(1, at: "e", in: numbers) }
        }
        .value
      }
    }
    #expect(seen == [["a"], ["a", "b", "c"], ["a", "b", "c", "d"]])
  }

  @Test(
    "Each of two nested holds is lost in turn, and the outer one also before the inner is taken")
  func nested() async throws {
    let seen = try await keysAfterLosses { plane in
      try await plane.whileHolding("outer", in: owners, ttl: ttl) { _ in
        try await plane.whileHolding("inner", in: owners, ttl: ttl) { _ in
          _ = try await plane.put(1, at: "a", in: numbers)
        }
      }
    }
    #expect(seen == [[], [], []])
  }

  private func ignoreLoss(_ test: CrashTest) async throws {
    try await test.run { plane in
      try await plane.whileHolding("job", in: owners, ttl: ttl) { _ in
        do { try await plane.put(1, at: "a", in: numbers) } catch Refusals.holdLost {}
      }
    } check: { plane, point in
      if point.hasProgramReturned, try await plane.get("a", from: numbers) == nil { throw Wrong() }
    }
  }

  @Test("It finds a program that ignores the loss, names the hold, and repeats the failure")
  func ignoredLoss() async throws {
    try await ignoreLoss(CrashTest())
    let failure = try await #require(throws: CrashTestFailure.self) {
      try await ignoreLoss(CrashTest(faults: .lostHolds))
    }
    #expect(failure.cause is Wrong)
    #expect(failure.point.number == 4_000_001)
    #expect(failure.point.description.contains("owner/job"))
    #expect(failure.point.description.contains("was lost before this write under it: put"))
    let again = await #expect(throws: CrashTestFailure.self) {
      try await ignoreLoss(CrashTest(only: failure.point.number))
    }
    #expect(again?.description == failure.description)
  }

  /// The end of the body races with the holder's watch, which must not decide the run.
  @Test("A run with a lost hold ends in the same way each time", arguments: 1...8)
  func repeatable(rival _: Int) async throws {
    for round in 1...50 {
      try await #require(throws: CrashTestFailure.self, "round \(round)") {
        try await ignoreLoss(CrashTest(only: 4_000_001))
      }
    }
  }

  @Test("All faults include lost holds")
  func all() { #expect(CrashTest.Faults.all.contains(.lostHolds)) }
}
