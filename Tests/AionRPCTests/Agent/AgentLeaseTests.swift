import AionModel
import Testing

@Suite("The lease of an agent")
struct AgentLeaseTests {
  private var lease = AgentLease()
  /// The test does not depend on this time.
  private let start = ContinuousClock.now

  private func answer(
    _ standing: NodeStanding, _ registration: PlacementEpoch? = 1
  ) -> HeartbeatAnswer {
    HeartbeatAnswer(standing, registration: registration, catalogVersion: 5, placementEpoch: 6)
  }

  @Test(
    "It is live from the first answer, counted from when the heartbeat was sent, less the drift")
  mutating func live() {
    #expect(lease.validFor(at: start) == .zero)
    lease.handle(answer(.live(for: .seconds(10))), sent: start)
    #expect(lease.validFor(at: start + .seconds(3)) == .milliseconds(6_900))
    #expect(lease.validFor(at: start + .milliseconds(9_900)) == .zero)
    #expect(lease.validFor(at: start + .seconds(60)) == .zero)
    lease.handle(answer(.live(for: .seconds(10))), sent: start + .seconds(3))
    #expect(lease.validFor(at: start + .seconds(3)) == .milliseconds(9_900))
    #expect(lease.registration == 1 && lease.catalogVersion == 5 && lease.placementEpoch == 6)
  }

  @Test(
    "Any other answer ends it at once",
    arguments: [
      NodeStanding.heldDown, .removed, .departed, .superseded(rpcEndpoint: "elsewhere:1"),
    ])
  mutating func ended(standing: NodeStanding) {
    lease.handle(answer(.live(for: .seconds(10))), sent: start)
    lease.handle(answer(standing, nil), sent: start + .seconds(1))
    #expect(lease.validFor(at: start + .seconds(1)) == .zero)
    #expect(lease.standing == standing)
    #expect(lease.registration == 1, "it goes with the next heartbeat all the same")
    #expect(standing.isFinal == (standing != .heldDown))
  }

  @Test("A late answer, to a heartbeat before the last answered one, is ignored")
  mutating func late() {
    lease.handle(answer(.heldDown), sent: start + .seconds(2))
    lease.handle(answer(.live(for: .seconds(10))), sent: start + .seconds(1))
    #expect(lease.standing == .heldDown)
    #expect(lease.validFor(at: start + .seconds(2)) == .zero)
  }

  @Test("Before a goodbye it is given up")
  mutating func relinquished() {
    lease.handle(answer(.live(for: .seconds(10))), sent: start)
    lease.relinquish()
    #expect(lease.validFor(at: start) == .zero)
  }
}
