import AionModel
import AionPlane
import AionRPC
import Synchronization
import Testing

@Suite("Linearizable reads that arrive together share one state", .timeLimit(.minutes(5)))
struct SharedReadsTests {
  /// Holds each call for a state until the test answers it.
  private final class HeldService: ControlPlaneService {
    typealias Done = @Sendable (Result<ClusterSnapshot, ClusterError>) -> Void

    private let calls = Mutex<[Done]>([])
    let isOpen = Atomic(true)

    var callCount: Int { calls.withLock { $0.count } }

    func answer(_ call: Int, with state: Result<ClusterSnapshot, ClusterError>) {
      calls.withLock { $0[call] }(state)
    }

    func sharesSnapshot(for query: Query) -> Bool { query != .roleNamed("excepted") }

    func snapshot(for query: Query, _ freshness: Freshness, done: @escaping Done) -> Bool {
      guard isOpen.load(ordering: .relaxed) else { return false }
      calls.withLock { $0.append(done) }
      return true
    }

    func propose(_ batch: CommandBatch) async throws(ClusterError) -> Applied { throw .closed }
    func snapshot(_: Freshness) async throws(ClusterError) -> ClusterSnapshot { throw .closed }

    let contact: MemberContact? = nil
    let pins = PinnedStates()
    let asLeader: any LeaderService = SharedReplica(plane: SharedPlane(), replica: 1)

    func watch(_: Interest, from: LogIndex) throws(ClusterError) -> ChangeWatch { throw .closed }
    func forceRemoval(of replica: ReplicaID) throws(ClusterError) { throw .closed }
    func manage(_: Management) async throws(ClusterError) -> ServiceStatus { throw .closed }
    func heartbeat(_: Heartbeat) async throws(ClusterError) -> HeartbeatAnswer { throw .closed }

    func status() async -> ServiceStatus {
      let peer = PeerIdentity(replica: 1, name: "node-1", address: "")
      return ServiceStatus(cluster: 7, replica: peer, role: .leader)
    }
  }

  private let service = HeldService()

  private func start() async throws -> Endpoint {
    let host = TestHost(1)
    host.begins = { [service] in OperationServer(service).begin($0, for: $1, answer: $2) }
    return try await Endpoint.start(for: host) {
      $0.limits.requestsInFlight = 2 * SharedReads.limit
    }
  }

  private func reads(_ roles: String...) -> [Operation] {
    roles.map { .read(.roleNamed($0), .linearizable) }
  }

  private func state(with roles: String...) -> ClusterSnapshot {
    var state = ClusterState()
    state.apply(CommandBatch(roles.map { .upsertRole(.superuser(named: $0)) }), at: 1)
    return state.snapshot
  }

  private func names(_ answers: [OperationAnswer?]) -> [[String]?] {
    answers.map { if case .read(let answer) = $0 { answer.roles.map(\.name) } else { nil } }
  }

  @Test("Each gets its own answer, and a read that arrives after the call waits for the next call")
  func sharing() async throws {
    let endpoint = try await start()
    var client = try await ScriptedClient(to: endpoint)
    try await client.ask(reads("ada", "bob", "eve"))
    #expect(service.callCount == 1)
    try await client.ask(reads("eve"))
    try #require(service.callCount == 2)
    service.answer(0, with: .success(state(with: "ada", "bob")))
    #expect(names(try await client.ask([])) == [["ada"], ["bob"], []])
    service.answer(1, with: .success(state(with: "eve")))
    #expect(names(try await client.ask([])) == [["eve"]])
    await endpoint.close()
  }

  @Test("Reads of keys share the call, unless they are local")
  func keys() async throws {
    let endpoint = try await start()
    var client = try await ScriptedClient(to: endpoint)
    let query = MetadataQuery(key: MetadataKey(database: .cluster, bytes: [1]))
    let get = QueryRequest(query, .linearizable).encoded()
    try await client.ask(encoded: [get, reads("ada")[0].encoded(), get])
    try #require(service.callCount == 1)
    var state = ClusterState()
    let commands: [Command] = [.raiseFeatureLevel(to: 2), .putMetadata([1], value: [2])]
    state.apply(CommandBatch(commands), at: 1)
    service.answer(0, with: .success(state.snapshot))
    let expected = try QueryRequest(query, .linearizable).answer(from: state.snapshot, keptIn: nil)
    let answers = try await client.ask([])
    #expect(answers.map { $0 == .read(expected) } == [true, false, true])
    let local = QueryRequest(query, .local(atLeast: 1)).encoded()
    try await client.ask(encoded: [local, local])
    #expect(service.callCount == 3)
    await endpoint.close()
  }

  @Test("Local reads, and queries that the service excepts, have calls of their own")
  func ownCalls() async throws {
    let endpoint = try await start()
    var client = try await ScriptedClient(to: endpoint)
    let local = Operation.read(.roleNamed("ada"), .local(atLeast: 1))
    let excepted = reads("excepted")[0]
    try await client.ask([local, local, excepted, excepted])
    #expect(service.callCount == 4)
    await endpoint.close()
  }

  @Test("All reads of a call get its refusal, and `closed` if the service does not take the call")
  func refusals() async throws {
    let endpoint = try await start()
    var client = try await ScriptedClient(to: endpoint)
    let refusal = ClusterError.notLeader(leader: nil, address: nil)
    try await client.ask(reads("ada", "bob"))
    service.answer(0, with: .failure(refusal))
    #expect(try await client.ask([]) == [.refused(refusal), .refused(refusal)])
    service.isOpen.store(false, ordering: .relaxed)
    #expect(try await client.ask(reads("ada", "bob")) == [.refused(.closed), .refused(.closed)])
    await endpoint.close()
  }

  @Test("Above the limit each read has a call of its own, until the others are answered")
  func limit() async throws {
    let endpoint = try await start()
    var client = try await ScriptedClient(to: endpoint)
    try await client.ask(Array(repeating: reads("ada")[0], count: SharedReads.limit - 2))
    let calls = service.callCount
    try await client.ask(reads("a", "b", "c", "d", "e"))
    try #require(service.callCount == calls + 3 + 1)
    for call in 0..<calls + 4 { service.answer(call, with: .success(state(with: "ada"))) }
    #expect(try await client.ask([]).count == SharedReads.limit + 3)
    try await client.ask(reads("a", "b", "c"))
    #expect(service.callCount == calls + 5)
    await endpoint.close()
  }
}
