import AionModel
import AionPlane
import AionRPC
import Synchronization
import TestSupport
import Testing

@Suite("A follower of changes notices a member that hears nothing", .timeLimit(.minutes(5)))
struct FollowingTests {
  /// A member whose state a leader confirmed at some time.
  private struct Member: ControlPlaneService {
    let base: SharedReplica
    let age: Duration?
    let pins = PinnedStates()
    let asLeader: any LeaderService = SharedReplica(plane: SharedPlane(), replica: 1)

    var contact: MemberContact? { MemberContact(applied: base.plane.snapshot.applied, age: age) }

    func forceRemoval(of replica: ReplicaID) throws(ClusterError) { throw .closed }
    func status() async -> ServiceStatus { await base.status() }
    func manage(_ management: Management) throws(ClusterError) -> ServiceStatus { throw .closed }
    func heartbeat(_ heartbeat: Heartbeat) throws(ClusterError) -> HeartbeatAnswer { throw .closed }
    func propose(_ batch: CommandBatch) throws(ClusterError) -> Applied { throw .closed }

    func snapshot(_ freshness: Freshness) async throws(ClusterError) -> ClusterSnapshot {
      try await base.snapshot(freshness)
    }

    func watch(_ interest: Interest, from index: LogIndex) throws(ClusterError) -> ChangeWatch {
      try base.watch(interest, from: index)
    }
  }

  private func serve(_ plane: SharedPlane, age: Duration?) async throws -> Endpoint {
    let member = Member(base: SharedReplica(plane: plane, replica: 1), age: age)
    let server = OperationServer(member, heartbeat: .milliseconds(10))
    return try await Endpoint.start(
      for: TestHost(1) { await server.serve($0, for: $1, through: $2) })
  }

  private let role = CommandBatch(.upsertRole(.superuser(named: "anna")))

  @Test("A page has the member's own index, also if the client asks for more, and its contact")
  func page() async throws {
    let plane = SharedPlane()
    plane.apply(role)
    let endpoint = try await serve(plane, age: .milliseconds(1_500))
    var first: ChangePage?
    try? await RemoteControlPlane(to: endpoint).follow(from: 100) { page in
      first = page
      return false
    }
    #expect(first?.contact == MemberContact(applied: 1, age: .milliseconds(1_500)))
    await endpoint.close()
  }

  @Test(
    "A member is left once it has sent what it has, and no leader has confirmed it for long",
    arguments: [
      (5, 5, 4, 9, false), (5, 5, 5, 0, true), (4, 5, 60, 9, false), (9, 5, 60, 0, true),
      (5, 5, nil, 4, false), (5, 5, nil, 5, true),
    ] as [(LogIndex, LogIndex, Int?, Int, Bool)])
  func rule(through: LogIndex, applied: LogIndex, age: Int?, followed: Int, isLeft: Bool) {
    var page = ChangePage(changes: [], through: through)
    page.contact = MemberContact(applied: applied, age: age.map { .seconds($0) })
    #expect((page.outdatedness(after: .seconds(followed), limit: .seconds(4)) != nil) == isLeft)
  }

  @Test("A cache goes on at another member, although reads at the first show nothing newer")
  func cache() async throws {
    let (group, cutOff) = (SharedPlane(), SharedPlane())
    let endpoints = try await [serve(cutOff, age: .seconds(600)), serve(group, age: .zero)]
    let notices = Mutex<[String]>([])
    let plane = try await CachedControlPlane.start(
      RemoteControlPlane(to: endpoints[0], endpoints[1]) {
        $0.attemptTimeout = .seconds(60)
        $0.notice = { notice in notices.withLock { $0.append(notice) } }
      })
    group.apply(role)
    try await plane.waitFor(1)
    #expect(notices.withLock { $0.first }?.contains("for 600 s") == true)
    plane.close()
    for endpoint in endpoints { await endpoint.close() }
  }

  @Test("aionctl changes does the same")
  func program() async throws {
    let (group, cutOff) = (SharedPlane(), SharedPlane())
    group.apply(role)
    cutOff.relayReads(to: group)
    let endpoints = try await [serve(cutOff, age: .seconds(100_000)), serve(group, age: .zero)]
    let servers = endpoints.flatMap { ["-s", "\($0.address)"] }
    let listed = try await Program.aionctl(["changes", "--from", "1"] + servers)
    #expect(listed.output.contains("anna") && listed.errors.contains("leaving"), "\(listed)")
    for endpoint in endpoints { await endpoint.close() }
  }

  @Test("A change that is longer than a frame does not stop a cache")
  func longChange() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    shared.apply(CommandBatch(.openSession))
    // The refusal repeats the name, and the session keeps it.
    var batch = CommandBatch(.dropRole(name: String(repeating: "a", count: (8 << 20) - 20)))
    batch.stamp = SessionStamp(session: 1, sequence: 1, answeredBelow: 1)
    shared.apply(batch)
    shared.apply(role)
    try await plane.waitFor(3)
    #expect(plane.activity.snapshots == 2)
    plane.close()
    await endpoint.close()
  }
}
