import AionMetadata
import AionServer
import Logging
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A member, three nodes, and a table of one shard.
final class Trial: Sendable {
  private let promise: EnginePromise
  private let patience: Duration
  private let start: EnginePromise.Start
  private let folder: String
  private let server: MemberServer
  private let running = Mutex<[TrialNode]>([])
  private let shard = ShardKey(database: .default, relation: 1, shard: 0)

  private init(
    _ promise: EnginePromise, _ patience: Duration, _ start: @escaping EnginePromise.Start,
    _ folder: String, _ server: MemberServer
  ) {
    (self.promise, self.patience, self.start) = (promise, patience, start)
    (self.folder, self.server) = (folder, server)
  }

  static func run(
    of promise: EnginePromise, patience: Duration, start: @escaping EnginePromise.Start,
    _ body: @Sendable (Trial) async throws -> Void
  ) async throws {
    try await withMember { server, folder in
      let trial = Trial(promise, patience, start, folder, server)
      try await withCleanup {
        try await trial.begin()
        try await body(trial)
      } cleanup: {
        await trial.stopAll()
      }
    }
  }

  /// Runs a member in a temporary folder, which also has room for the nodes.
  static func withMember(
    servingHTTP: Bool = false,
    _ body: @Sendable (MemberServer, _ folder: String) async throws -> Void
  ) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-check-\(UUID())").path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let loopback = Address(host: "127.0.0.1", port: 0)
    var configuration = ServerConfiguration(
      directory: "\(folder)/member", name: "member", listen: loopback)
    if servingHTTP { configuration.api = loopback }
    var logger = Logger(label: "aion")
    logger.logLevel = .error
    try await withMemberServer(configuration, logger: logger) { try await body($0, folder) }
  }

  var nodes: [TrialNode] { running.withLock { $0 } }
  private var plane: RemoteControlPlane { server.client.within(patience) }

  private func begin() async throws {
    for name in ["n1", "n2", "n3"] as [NodeID] { _ = try await add(name) }
    try await plane.bootstrapDefault(owner: "aion")
    var request = CreateTableRequest(name: "rows", database: shard.database, shardCount: 1)
    request.id = shard.table.relation
    try await plane.createTable(request)
  }

  private func broken(_ detail: String) -> BrokenPromise {
    BrokenPromise(promise: promise, detail: detail)
  }
}

// MARK: - Nodes

extension Trial {
  func add(_ name: NodeID) async throws -> TrialNode {
    let directory = "\(folder)/\(name)"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    let node = TrialNode(name, engine: try await start(name, directory))
    running.withLock { $0.append(node) }
    // Only a restart waits for the end of a lease. Elsewhere a slow machine must not cause a
    // failover.
    try await node.start(
      in: directory, timeToLive: .seconds(promise == .restart ? 3 : 60), on: plane)
    return node
  }

  func restartAll() async throws {
    let names = nodes.map(\.name)
    await stopAll()
    for name in names { _ = try await add(name) }
  }

  private func stopAll() async {
    for node in running.withLock({ exchange(&$0, with: []) }) { await node.stop(within: patience) }
  }

  func leader() throws -> (ShardKey, TrialNode) {
    let name = server.member.snapshot().shard(shard)?.leader?.node
    guard let node = nodes.first(where: { $0.name == name }) else {
      throw broken("the shard has no leader")
    }
    return (shard, node)
  }

  /// Has another node granted, without the engine of this one knowing.
  func depose(_ node: TrialNode) async throws {
    node.fail(shard)
    try await wait("a new leader") { try leader().1 !== node }
  }

  func complete(_ goal: ShardGoal) async throws {
    try await wait("the change to \(goal)") {
      do { try await plane.complete(goal, of: shard) } catch Refusals.shardBusy {
        return false
      } catch Refusals.changeIncomplete { return false }
      return true
    }
  }

  func wait(_ subject: String, until holds: () async throws -> Bool) async throws {
    let end = ContinuousClock.now + patience
    while try await !holds() {
      guard .now < end else { throw broken("\(subject) has not come within \(patience)") }
      try await Task.sleep(for: .milliseconds(10))
    }
  }
}

// MARK: - Rows

extension Trial {
  func write(_ value: String, forKey key: String) async throws {
    try await atLeader(of: key) { try await $0.write(value, forKey: key, in: $1) }
  }

  func expect(_ value: String?, forKey key: String) async throws {
    let found = try await atLeader(of: key) { try await $0.read(key: key, in: $1) }
    guard found != value else { return }
    throw broken(
      value.map {
        "the row '\(key)' was acknowledged as '\($0)', and is \(found.map { "'\($0)'" } ?? "gone")"
      }
        ?? "a read shows the row '\(key)', which only a former leader had")
  }

  func isAcknowledged(_ key: String, at node: TrialNode) async -> Bool {
    await Self.answer(within: .milliseconds(500)) { [shard] in
      try await node.engine.write("unwanted", forKey: key, in: shard)
    } != nil
  }

  func expectNoWrite(at node: TrialNode, _ situation: String) async throws {
    guard await isAcknowledged("refused", at: node) else { return }
    throw broken("\(situation), and it has acknowledged a write")
  }

  func expectNoRead(of key: String, at node: TrialNode) async throws {
    let answer = await Self.answer(within: .milliseconds(500)) { [shard] in
      try await node.engine.read(key: key, in: shard)
    }
    guard answer != nil else { return }
    throw broken("\(node.name) had a successor and no lease, and it has answered a read")
  }

  /// Repeats the request until the leader of the row answers it.
  private func atLeader<Answer: Sendable>(
    of key: String,
    _ request: @escaping @Sendable (any CheckedEngine, ShardKey) async throws -> Answer
  ) async throws -> Answer {
    do {
      return try await server.router.withLeader(
        of: shard.table, key: Array(key.utf8), within: patience
      ) { route in
        guard let node = nodes.first(where: { $0.name == route.node }),
          let answer = await Self.answer(
            within: .seconds(5), { try await request(node.engine, route.shard) })
        else { throw ShardRouter.NotDone("it refuses, or does not answer") }
        return answer
      }
    } catch ClusterError.unreachable(let reason) {
      throw broken(reason)
    }
  }

  /// Nil after an error. An engine that ignores the cancellation is not waited for.
  static func answer<Answer: Sendable>(
    within limit: Duration, _ request: @escaping @Sendable () async throws -> Answer
  ) async -> Answer? {
    let asking = Task { try await request() }
    defer { asking.cancel() }
    guard
      case .success(let answer)? = await FirstOf.wait(atMost: limit, for: { await asking.result })
    else { return nil }
    return .some(answer)
  }
}
