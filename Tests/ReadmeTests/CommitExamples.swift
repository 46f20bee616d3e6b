import AionCluster
import Synchronization
import Testing

protocol Participants: Sendable {
  /// Makes the shard's writes durable, and keeps them locked and invisible. Throws to vote no.
  func prepare(_ txn: TxnID, on shard: ShardKey) async throws
  /// Shows or discards them, durably. It may be repeated, and may come without a `prepare`.
  func finish(_ txn: TxnID, _ decision: TxnDecision, on shard: ShardKey) async throws
}

struct Coordinator<Plane: TxnCoordinator & CommandProposer> {
  let plane: Plane
  let node: NodeID
  let engine: any Participants

  func commit(on shards: [ShardKey]) async throws -> TxnDecision? {
    let scope = TxnScope.multiShardWrite(coordinator: node, shards: shards)
    let txn = try await plane.begin(scope, coordinator: node)
    do {
      for shard in shards { try await engine.prepare(txn, on: shard) }
      try await plane.prepare(txn, participants: shards.map { TxnParticipant(shard: $0) })
      try await plane.decide(txn, .commit)
    } catch {
      // The commit may have taken effect all the same. Only the record says.
    }
    return try await finish(txn)
  }

  @discardableResult
  func finish(_ txn: TxnID) async throws -> TxnDecision? {
    while let record = try await plane.record(txn) {
      if let decision = record.decision {
        for shard in record.scope.shards { try await engine.finish(txn, decision, on: shard) }
        try await plane.forget(txn)
        return decision
      }
      do { try await plane.abort(txn) } catch {
        guard case .alreadyDecided = error else { throw error }
      }
    }
    return nil
  }

  func recover() async throws {
    for record in try await plane.snapshot().transactions() {
      if case .multiShardWrite(node, _) = record.scope { try await finish(record.id) }
    }
  }
}

/// Shards whose disks outlive the coordinator.
private final class Shards: Participants {
  struct No: Error {}

  let states = Mutex<[ShardKey: TxnRecordStatus]>([:])
  let refusing: ShardKey?

  init(refusing: ShardKey?) { self.refusing = refusing }

  func prepare(_ txn: TxnID, on shard: ShardKey) throws {
    if shard == refusing { throw No() }
    states.withLock { $0[shard] = .prepared }
  }

  func finish(_ txn: TxnID, _ decision: TxnDecision, on shard: ShardKey) {
    states.withLock { if $0[shard] == .prepared { $0[shard] = decision.status } }
  }
}

extension TxnDecision {
  fileprivate var status: TxnRecordStatus { self == .commit ? .committed : .aborted }
}

@Suite("The guide to two-phase commit", .timeLimit(.minutes(5)))
struct CommitExamples {
  private let keys = [1, 2].map { ShardKey(database: .default, relation: $0, shard: 0) }

  @Test(
    "After any crash or unknown outcome, all shards have committed or none has",
    arguments: [false, true])
  func atomic(isRefused: Bool) async throws {
    let shards = Shards(refusing: isRefused ? keys[1] : nil)
    let answer = Mutex<TxnDecision?>(nil)
    var commits = 0
    try await CrashTest(faults: .all).run { plane in
      try await plane.upsertNode(NodeDescriptor(id: "a", rpcEndpoint: "a:7400"))
      for key in keys {
        let leader = ShardPlacement(shard: 0, node: "a", role: .leader)
        try await plane.upsertShard(ShardDescriptor(key: key, placements: [leader]))
      }
    } _: { plane in
      shards.states.withLock { $0 = [:] }
      answer.withLock { $0 = nil }
      let decision = try await Coordinator(plane: plane, node: "a", engine: shards).commit(on: keys)
      answer.withLock { $0 = decision }
    } recover: { plane in
      try await Coordinator(plane: plane, node: "a", engine: shards).recover()
    } check: { plane, _ in
      let states = shards.states.withLock { Array($0.values) }
      let isCommitted = states == [.committed, .committed]
      try #require(isCommitted || states.allSatisfy { $0 == .aborted }, "\(states)")
      try #require(answer.withLock { $0 } != (isCommitted ? .abort : .commit))
      try #require(plane.snapshot().transactions().isEmpty)
      commits += isCommitted ? 1 : 0
    }
    #expect((commits == 0) == isRefused)
  }
}
