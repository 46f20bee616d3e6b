import AionModel
import AionPlane
import AionRPC
import Synchronization
import Testing

@Suite("A cached control plane", .timeLimit(.minutes(5)))
struct CachedControlPlaneTests {
  private func node(_ number: Int) -> Command {
    .upsertNode(NodeDescriptor(id: "n", rpcEndpoint: "h:\(number)"))
  }

  @Test("It receives the writes of others, and its own writes can be read at once")
  func follows() async throws {
    let shared = SharedPlane()
    shared.apply(CommandBatch(node(0)))
    let endpoint = try await shared.serve(1)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    #expect(try await plane.nodes().count == 1)
    for number in 1...100 { shared.apply(CommandBatch(node(number))) }
    try await plane.waitFor(epoch: shared.snapshot.placementEpoch)
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    for number in 0..<20 {
      let database = try await plane.createDatabase(
        CreateDatabaseRequest(name: "db\(number)", owner: "o"))
      #expect(try await plane.database(database.id) == database)
    }
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    #expect(plane.activity.snapshots == 1 && plane.activity.divergences == 0)
    plane.close()
    await endpoint.close()
  }

  @Test("A write whose task is cancelled just after its acknowledgement can be read at once")
  func cancelledLate() async throws {
    let endpoint = try await SharedPlane().serve(1)
    let remote = RemoteControlPlane(to: endpoint) {
      $0.applied = { _ in withUnsafeCurrentTask { $0?.cancel() } }
    }
    let plane = try await CachedControlPlane.start(remote)
    for number in 0..<200 {
      _ = try await Task { try await plane.propose(node(number)) }.value
      try #require(try await plane.nodes().map(\.rpcEndpoint) == ["h:\(number)"])
    }
    plane.close()
    await endpoint.close()
  }

  @Test("A client of an earlier release continues when the group uses newer features")
  func earlierRelease() async throws {
    let shared = SharedPlane()
    shared.apply(CommandBatch(node(0)))
    let endpoint = try await shared.serve(1, clientLevel: .oldestCaller)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    // It cannot follow a batch with a command that it does not know.
    shared.apply(CommandBatch([.raiseFeatureLevel(to: .newest), .putMetadata([1], value: [])]))
    for number in 1...3 { shared.apply(CommandBatch(node(number))) }
    try await plane.waitFor(epoch: shared.snapshot.placementEpoch)
    #expect(plane.snapshot().digest == shared.snapshot.readable(at: .oldestCaller).digest)
    #expect(plane.activity.divergences == 0 && plane.activity.snapshots == 2)
    plane.close()
    await endpoint.close()
  }

  @Test("A caller can wait for an entry that changes nothing, and for all acknowledged writes")
  func waiting() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    for _ in 0..<3 { shared.apply(CommandBatch(.dropRole(name: "x"))) }
    try await plane.waitFor(3)
    #expect(plane.applied == 3 && plane.activity.changes == 0)
    shared.apply(CommandBatch(node(1)))
    #expect(try await plane.synchronize() == 4)
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    plane.close()
    await endpoint.close()
  }

  @Test("A cache that makes no calls goes on after all the members that it knew were replaced")
  func membersReplaced() async throws {
    let shared = SharedPlane()
    let given = try await shared.serve(1)
    // With this timeout the cache does not compare itself with the group, which would be a call.
    let remote = RemoteControlPlane(to: given) {
      $0.discoveryInterval = .zero
      $0.attemptTimeout = .seconds(3_600)
    }
    let first = try await CachedControlPlane.start(RemoteControlPlane(to: given))
    first.close()
    let plane = try CachedControlPlane.start(remote, from: first.saved())
    func followChange() async throws {
      shared.apply(CommandBatch(node(Int(plane.applied.rawValue))))
      try await plane.waitFor(shared.snapshot.applied)
    }
    try await followChange()
    let new = try await shared.serve(2)
    while !remote.addresses.contains(new.address) { try await followChange() }
    shared.lead(2)
    shared.remove(1)
    await given.close()
    try await followChange()
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    plane.close()
    await remote.close()
    await new.close()
  }

  @Test("After a lost connection the missing changes come from any member")
  func reconnects() async throws {
    let shared = SharedPlane()
    let endpoints = try await [shared.serve(1), shared.serve(2)]
    let plane = try await CachedControlPlane.start(
      RemoteControlPlane(to: endpoints[0], endpoints[1]))
    shared.apply(CommandBatch(node(1)))
    try await plane.waitFor(1)
    shared.lead(2)
    await endpoints[0].close()
    for number in 2...50 { shared.apply(CommandBatch(node(number))) }
    // The cached state can be read all the time.
    #expect(try await plane.nodes().count == 1)
    try await plane.waitFor(50)
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    #expect(plane.activity.snapshots == 1 && plane.activity.interruptions > 0)
    plane.close()
    await endpoints[1].close()
  }

  @Test("It leaves a member that sends nothing while the group has changes")
  func leavesSilentMember() async throws {
    let (group, frozen) = (SharedPlane(), SharedPlane())
    let follower = try await frozen.serve(2, heartbeat: .seconds(3_600))
    let leader = try await group.serve(1)
    let plane = try await CachedControlPlane.start(
      RemoteControlPlane(to: follower, leader) { $0.attemptTimeout = .milliseconds(50) })
    frozen.hang(2)
    group.apply(CommandBatch(node(1)))
    try await plane.waitFor(1, within: .seconds(240))
    plane.close()
    for endpoint in [follower, leader] { await endpoint.close() }
  }

  @Test("If the members no longer have the missing changes, it fetches the complete state")
  func compacted() async throws {
    let shared = SharedPlane(historyLimit: 10)
    let first = try await shared.serve(1)
    let second = try await shared.serve(2)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: first, second))
    // Both servers are unreachable while more changes are made than the history keeps.
    let address = second.address
    await first.close()
    await second.close()
    for number in 1...100 { shared.apply(CommandBatch(node(number))) }
    let again = try await shared.serve(2) { $0.address = address }
    try await plane.waitFor(100)
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    #expect(plane.activity.snapshots >= 2 && plane.activity.divergences == 0)
    plane.close()
    await again.close()
  }

  @Test("If the history does not last for a fetch, it pauses before each further fetch")
  func repeatedFetches() async throws {
    let shared = SharedPlane(historyLimit: 2)
    let server = OperationServer(SharedReplica(plane: shared, replica: 1))
    let host = TestHost(1) { request, client, items in
      let response = await server.serve(request, for: client, through: items)
      if case .snapshot = try? Operation(decoding: request.payload), shared.snapshot.applied < 40 {
        for number in 0..<10 { shared.apply(CommandBatch(node(number))) }
      }
      return response
    }
    let endpoint = try await Endpoint.start(for: host)
    let pauses = Mutex(0)
    var configuration = RemoteConfiguration(addresses: [endpoint.address], name: "test", seed: 1)
    configuration.timeout = .seconds(60)
    let plane = try await CachedControlPlane.start(
      RemoteControlPlane(configuration, time: { .now }, sleep: { _ in pauses.withLock { $0 += 1 } })
    )
    try await plane.waitFor(40)
    #expect(plane.activity.snapshots == 5 && pauses.withLock { $0 } == 3)
    plane.close()
    await endpoint.close()
  }

  @Test("Stamped writes, their refusals and duplicates lead to the same state here")
  func sessions() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    shared.next(.none, .loseAnswer {}, .loseAnswer {})
    _ = try await plane.begin(.local)
    await #expect(throws: ClusterError.notDecided(1)) { try await plane.forget(1) }
    _ = try await plane.begin(.local)
    try await plane.synchronize()
    #expect(plane.snapshot().digest == shared.snapshot.digest)
    #expect(plane.snapshot().transactions().count == 2)
    plane.close()
    await endpoint.close()
  }

  @Test("Without changes it still shows the time since the last contact with its member")
  func staleness() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1, heartbeat: .milliseconds(1))
    let remote = RemoteControlPlane(to: endpoint)
    let pages = Mutex(0)
    await #expect(throws: ClusterError.cancelled) {
      try await remote.follow(from: 1) { page in
        #expect(page.changes.isEmpty && page.through == 0)
        return pages.withLock { count in
          count += 1
          return count < 3
        }
      }
    }
    let plane = try await CachedControlPlane.start(remote)
    await endpoint.close()
    try await until { plane.activity.interruptions > 0 }
    let before = plane.staleness
    #expect(plane.staleness > before)
    plane.close()
  }

  @Test("Waiting ends with the time, with the caller, and with the cache")
  func givingUp() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let plane = try await CachedControlPlane.start(RemoteControlPlane(to: endpoint))
    await #expect(
      throws: ClusterError.unreachable(reason: "index 9 did not come to the cache in time")
    ) { try await plane.waitFor(9, within: .milliseconds(20)) }
    let cancelled = Task { try await plane.waitFor(9) }
    cancelled.cancel()
    await #expect(throws: ClusterError.cancelled) { try await cancelled.value }
    let closed = Task { try await plane.waitFor(9) }
    plane.close()
    await #expect(throws: ClusterError.closed) { try await closed.value }
    await endpoint.close()
  }

  @Test("There is no cache without a first state")
  func unreachable() async throws {
    let shared = SharedPlane()
    let endpoint = try await shared.serve(1)
    let remote = RemoteControlPlane(to: endpoint) { $0.timeout = .milliseconds(100) }
    await endpoint.close()
    await #expect(throws: ClusterError.self) { try await CachedControlPlane.start(remote) }
  }
}
