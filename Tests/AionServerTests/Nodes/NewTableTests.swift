import AionServer
import ServerSupport
import Synchronization
import Testing

@Suite("New tables", .timeLimit(.minutes(5)))
struct NewTableTests {
  @Test("A granted table that begins with one voter says so, and gains the others when they return")
  func absentNodes() async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let server = try await members.start("a", at: Address(host: "127.0.0.1", port: 0))
    try await server.untilReady()
    let plane = server.client.within(.hour)
    let engine = SharedLog()
    var hosts = try await members.startHosts(["x", "y", "z"], engine: engine, on: plane)
    for host in hosts[1...] { await host.stop(within: .hour) }
    try await plane.bootstrapDefault(owner: "anna")
    let applied = try await plane.propose(
      .createTable(CreateTableRequest(name: "t", database: 1, shardCount: 2)))
    #expect(applied.warnings.count == 1 && "\(applied.warnings)".contains("has 1 of 3 voters"))
    hosts[1...] = try await members.startHosts(["y", "z"], engine: engine, on: plane)[...]
    var state = server.member.snapshot()
    while state.shards().map(\.voters.count) != [3, 3] {
      state = try await server.member.snapshot(atLeast: state.applied.next)
    }
    let registration = try #require(state.node("x")?.registration?.epoch)
    let forged = await #expect(throws: ClusterError.self) {
      try await plane.propose(.expireNode("x", registration: registration))
    }
    #expect(forged?.message.contains("may still hold leases") == true)
    for host in hosts { await host.stop(within: .zero) }
    await server.close()
  }

  @Test(
    "A table from the time of one node gains its voters, unless sharding is turned off",
    arguments: [nil, false, true] as [Bool?])
  func laterNodes(enabled: Bool?) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let server = try await members.start("a", at: Address(host: "127.0.0.1", port: 0)) {
      if let enabled { $0.sharding.isEnabled = enabled }
    }
    try await server.untilReady()
    let (plane, engine) = (server.client.within(.hour), SharedLog())
    var hosts = try await members.startHosts(["x"], engine: engine, on: plane)
    try await plane.bootstrapDefault(owner: "anna")
    try await plane.createTable("t", in: .default, shards: 2)
    #expect(try await plane.askLeader(ShardHealthRequest()).health.underReplicated == 2)
    #expect((try await plane.status().onlyKeepsVoters ?? false) == (enabled == nil))
    hosts += try await members.startHosts(["y", "z"], engine: engine, on: plane)
    if enabled == false {
      let health = try await plane.askLeader(ShardHealthRequest()).health
      #expect(health.underReplicated == 2)
      #expect(health.conditions?.waitingForMaintenance == 2)
    }
    var state = server.member.snapshot()
    while enabled != false, state.shards().map(\.voters.count) != [3, 3] {
      state = try await server.member.snapshot(atLeast: state.applied.next)
    }
    for host in hosts { await host.stop(within: .zero) }
    await server.close()
  }

  private func planeWithNode() async throws -> InMemoryControlPlane {
    let plane = InMemoryControlPlane()
    try await plane.bootstrapDefault(owner: "anna")
    try await plane.upsertNode(NodeDescriptor(id: "n", rpcEndpoint: "n:1"))
    return plane
  }

  @Test("A batch with more shards than an entry holds is refused before they are placed")
  func tooMany() async throws {
    let plane = try await planeWithNode()
    let batch = CommandBatch(
      (1...70).map {
        .createTable(CreateTableRequest(name: "t\($0)", database: 1, shardCount: 16_384))
      })
    let refusal = await #expect(throws: ClusterError.self) {
      _ = try await plane.placingNewTables(of: batch)
    }
    #expect(refusal?.sqlState == "54000")
  }

  @Test("A router catches up once before it refuses a table, and never for one that it knows")
  func router() async throws {
    let plane = try await planeWithNode()
    let table = try await plane.createTable("t", in: .default, shards: 1)
    let newest = plane.snapshot()
    let catchUps = Mutex(0)
    let router = ShardRouter {
      catchUps.withLock { $0 } == 0 ? ClusterSnapshot() : newest
    } waitForEntry: { _ in
      false
    } catchUp: {
      catchUps.withLock { $0 += 1 }
    }
    for _ in 1...2 {
      let node = try await router.withLeader(of: table, key: [], within: .seconds(Int64.max)) {
        $0.node
      }
      #expect(node == "n")
    }
    let unknown = TableKey(database: 1, relation: 1)
    await #expect(throws: ClusterError.tableWithoutShards(unknown)) {
      try await router.withLeader(of: unknown, key: []) { _ in }
    }
    #expect(catchUps.withLock { $0 } == 2)
  }
}
