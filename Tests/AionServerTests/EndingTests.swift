import AionServer
import Foundation
import ServerSupport
import ServiceLifecycle
import Testing

@Suite("The ways in which members and hosts end", .timeLimit(.minutes(5)))
final class EndingTests: Sendable {
  private let members: LoopbackMembers

  init() throws { members = try LoopbackMembers() }
  deinit { members.remove() }

  private func start() async throws -> MemberServer {
    let server = try await members.start("a", at: Address(host: "127.0.0.1", port: 0))
    try await server.untilReady()
    try await server.client.bootstrapDefault(owner: "anna")
    return server
  }

  private func expectFailure(of server: MemberServer, code: String) async {
    await #expect(throws: ServerFault.self) { try await server.untilFailed() }
    let unready = await #expect(throws: ClusterError.self) { try await server.untilReady() }
    let unrouted = await #expect(throws: ClusterError.self) {
      try await server.router.withLeader(of: TableKey(database: 1, relation: 1), key: []) { _ in }
    }
    #expect(unready?.sqlState == code && unrouted?.sqlState == code)
    await #expect(throws: ServerFault.self) { try await server.run() }
  }

  @Test("A member whose disk has failed throws wherever it is waited for")
  func failed() async throws {
    let server = try await start()
    try FileManager.default.moveItem(
      atPath: "\(members.folder)/a/log", toPath: "\(members.folder)/gone")
    await expectFailure(of: server, code: "58030")
  }

  @Test("So does a member that was removed")
  func removed() async throws {
    let first = try await start()
    let second = try await members.join("b", at: members.addresses()[0], [first])
    try await keepLooking(for: "the removal") {
      _ = try? await first.client.manage(.remove(second.member.identity.replica))
      return first.member.status().membership.members.count == 1
    }
    await expectFailure(of: second, code: "57P01")
    await first.close()
  }

  @Test("Cancelling one caller of untilFailed leaves the member open, and run returns after close")
  func waiters() async throws {
    let server = try await start()
    async let running: Void = server.run()
    let waiter = Task { try await server.untilFailed() }
    waiter.cancel()
    try await waiter.value
    for number in 0..<10 as Range<UInt8> {
      try await server.client.putMetadata([1], value: [number])
    }
    await server.close()
    try await running
  }

  @Test("A ServiceGroup that is cancelled hands the shards over before its member closes")
  func cancelledGroup() async throws {
    let server = try await start()
    let engine = SharedLog()
    let own = try await members.startHosts(["x"], engine: engine, on: server.client)[0]
    let others = try await members.startHosts(["y", "z"], engine: engine, on: [server].client)
    try await server.client.createTable("t", in: .default, shards: 3)
    let led = try #require(server.member.snapshot().shards().first { $0.leader?.node == "x" })
    try await keepLooking(for: "the lease") {
      own.holdsLease(of: led.key, epoch: led.leader?.leaseEpoch ?? 0)
    }
    let group = ServiceGroup(services: [server, own], logger: CountedLines(with: "").logger)
    let running = Task { try await group.run() }
    try await server.client.putMetadata([1], value: [])
    running.cancel()
    _ = await running.result
    #expect(server.member.snapshot().replicaCounts(on: "x").leaders == 0)
    #expect(server.member.snapshot().node("x")?.isLive == false)
    for host in others { await host.stop(within: .zero) }
  }

  @MainActor
  @Test("The body of withShardHost stays on its actor, and is cancelled when its node is taken")
  func superseded() async throws {
    let server = try await start()
    var successor: ShardHost?
    let refusal = await #expect(throws: ClusterError.self) {
      try await withShardHost(
        members.hostConfiguration("x"), engine: SharedLog(), on: server.client
      ) { _ in
        MainActor.preconditionIsolated()
        successor = try await Task { [members] in
          try await ShardHost.start(
            members.hostConfiguration("x", disk: "new"), engine: SharedLog(), on: server.client)
        }.value
        await Latch<Void>().wait()
      }
    }
    #expect(refusal?.sqlState == "57P01" && !Task.isCancelled)
    await successor?.stop()
    await server.close()
  }

  @Test("A stop returns although the engine hangs and the control plane is gone")
  func hanging() async throws {
    let server = try await start()
    let engine = HangingEngine()
    let host = try await members.startHosts(["x"], engine: engine, on: [server].client)[0]
    try await server.client.createTable("t", in: .default, shards: 1)
    await engine.isCalled.wait()
    await server.close()
    #expect(await host.stop(within: .milliseconds(10)) == false)
    #expect(await host.untilEnded() == nil)
    engine.mayReturn.open(())
  }

  @Test("A call that outlasts the stop keeps the directory locked, and its end can be awaited")
  func lateCall() async throws {
    let server = try await start()
    let engine = HangingEngine()
    let plane = [server].client
    let host = try await members.startHosts(["x"], engine: engine, on: plane)[0]
    try await server.client.createTable("t", in: .default, shards: 1)
    await engine.isCalled.wait()
    await host.stop(within: .zero)
    let refusal = await #expect(throws: ClusterError.self) {
      try await members.startHosts(["x"], engine: SharedLog(), on: plane)
    }
    #expect(refusal?.message.contains("is locked") == true)
    engine.mayReturn.open(())
    await host.untilUnlocked(atMost: .hour)
    try await members.startHosts(["x"], engine: SharedLog(), on: plane)[0].stop(within: .zero)
    await plane.close()
    await server.close()
  }
}

/// An engine that ignores cancellation.
private struct HangingEngine: ShardEngine {
  let isCalled = Latch<Void>()
  let mayReturn = Latch<Void>()

  func assign(_ assignment: ShardAssignment) async -> ShardStatus {
    isCalled.open(())
    await Task { await mayReturn.wait() }.value
    return status(of: assignment.shard)
  }

  func replicas() -> [StoredReplica] { [] }
  func status(of shard: ShardKey) -> ShardStatus { ShardStatus(position: .zero) }
  func drop(_ shard: ShardKey) {}
}
