import AionServer
import ServerSupport
import Synchronization
import Testing

/// Answers a call for many statuses only for the even shards, or never.
private final class BatchingEngine: ShardEngine {
  let base = SharedLog()
  let hangs: Bool
  let release = Latch<Void>()
  /// The shards that such a call has not answered, and whether one was then asked singly.
  let seen = Mutex((omitted: Set<ShardKey>(), wasAskedSingly: false))

  init(hangs: Bool) { self.hangs = hangs }

  func replicas() -> [StoredReplica] { [] }
  func drop(_ shard: ShardKey) {}

  func assign(_ assignment: ShardAssignment) async throws -> ShardStatus {
    try await (base as any ShardEngine).assign(assignment)
  }

  func status(of shard: ShardKey) async throws -> ShardStatus {
    seen.withLock { if $0.omitted.contains(shard) { $0.wasAskedSingly = true } }
    return try await (base as any ShardEngine).status(of: shard)
  }

  func statuses(of shards: [ShardKey]) async -> [ShardKey: ShardStatus] {
    var found: [ShardKey: ShardStatus] = [:]
    for shard in shards where shard.shard.rawValue.isMultiple(of: 2) && !hangs {
      found[shard] = try? await status(of: shard)
      found[shard]?.objection = "said in a batch"
    }
    seen.withLock { $0.omitted.formUnion(shards.filter { found[$0] == nil }) }
    if hangs { await release.wait() }
    return found
  }
}

@Suite("A host asks for many statuses at once", .timeLimit(.minutes(5)))
struct ManyStatusesTests {
  @Test("The answers count, and the other replicas are asked singly", arguments: [false, true])
  func fallsBack(hangs: Bool) async throws {
    let members = try LoopbackMembers()
    defer { members.remove() }
    let server = try await members.start("a", at: Address(host: "127.0.0.1", port: 0))
    try await server.untilReady()
    try await server.client.bootstrapDefault(owner: "anna")
    let engine = BatchingEngine(hangs: hangs)
    let host = try await ShardHost.start(
      members.hostConfiguration("x"), engine: engine, on: server.client)
    try await server.client.createTable("t", in: .default, shards: 16)
    try await keepLooking(for: "a single call") { engine.seen.withLock { $0.wasAskedSingly } }
    try await keepLooking(for: "the objection") {
      let state = server.member.snapshot()
      return hangs || state.shards().contains { state.isSealed($0.key) }
    }
    let state = server.member.snapshot()
    let objected = state.shards().map(\.key).filter(state.isSealed).map(\.shard.rawValue)
    if !hangs { #expect(objected.allSatisfy { $0.isMultiple(of: 2) }) }
    engine.release.open(())
    await host.stop(within: .zero)
    await server.close()
  }
}
