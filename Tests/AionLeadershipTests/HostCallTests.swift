import AionCatalog
import AionLeadership
import AionModel
import Testing

@Suite("When a host calls its engine")
struct HostCallTests {
  /// A host that has just got its first assignment.
  private func assignedHost(
    awaitsConfirmation: Bool = false
  ) throws -> (HostCore, ShardAssignment, start: HostCore.Instant) {
    let cluster = try HostedCluster()
    let assignment = try #require(cluster.assignment(on: "a"))
    let start = cluster.now
    let heartbeat = Heartbeat(
      node: "a", rpcEndpoint: "a:1", agent: 1, timeToLive: try #require(TimeToLive(.seconds(4))))
    var host = HostCore(
      HostRequest(heartbeat, disk: 1, leadership: .granted), holding: [], inventory: Inventory())
    var answer = HostAnswer(
      HeartbeatAnswer(
        .live(for: .seconds(4)), registration: 1, catalogVersion: .zero, placementEpoch: .zero))
    answer.version = cluster.state.applied
    answer.assignments = [assignment]
    answer.awaitsConfirmation = awaitsConfirmation
    for request in host.takeRequests(at: start) {
      host.handle(answer, request: request.sequence, at: start)
    }
    return (host, assignment, start)
  }

  @Test("An assignment is carried out after its save, also if that ends after the clock was read")
  func saveEndsLate() throws {
    let (first, assignment, start) = try assignedHost()
    var host = first
    var calls = host.takeCalls(at: start)
    let save = host.takeSave(at: start)
    try #require(calls.isEmpty && save != nil)

    host.finishSave(failure: nil, at: start + .milliseconds(2))
    calls += host.takeCalls(at: start + .milliseconds(1))
    calls += host.takeCalls(at: start + .milliseconds(3))
    #expect(calls == [.assign(assignment)])
  }

  @Test("No copy is created until a restore is confirmed, so that the host's list stays true")
  func frozen() throws {
    let (first, assignment, start) = try assignedHost(awaitsConfirmation: true)
    var host = first
    var calls = host.takeCalls(at: start)
    try #require(host.takeSave(at: start) != nil)
    host.finishSave(failure: nil, at: start)
    calls += host.takeCalls(at: start + .milliseconds(3))
    #expect(!calls.contains(.assign(assignment)))
  }
}
