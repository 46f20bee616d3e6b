import AionCluster
import Testing

@Suite("Crash tests of code under a hold")
struct CrashTestHoldTests {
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
}
