import AionCluster
import Synchronization
import Testing

protocol Participants: Sendable {
  /// Makes the writes of `txn` durable, and keeps them locked and invisible. Throws to vote no.
  func prepare(_ txn: TxnID, on shard: ShardKey) async throws
  /// Shows or discards them, durably, as `record.decision` says. It may be repeated.
  func finish(_ record: TxnRecord, on shard: ShardKey) async throws
}

struct Coordinator<Plane: TxnCoordinator & CommandProposer> {
  let plane: Plane
  let node: NodeID
  let engine: any Participants

  func begin(on shards: [ShardKey]) async throws -> TxnID {
    try await plane.begin(.multiShardWrite(coordinator: node, shards: shards), coordinator: node)
  }

  func commit(_ txn: TxnID, on shards: [ShardKey]) async throws -> TxnDecision? {
    var known: TxnDecision?
    do {
      for shard in shards { try await engine.prepare(txn, on: shard) }
      try await plane.prepare(txn, participants: shards.map { TxnParticipant(shard: $0) })
      try await plane.decide(txn, .commit)
      known = .commit
    } catch {
      // The commit may have taken effect all the same. Only the record says.
    }
    return try await finish(txn) ?? known
  }

  @discardableResult
  func finish(_ txn: TxnID) async throws -> TxnDecision? {
    while let record = try await plane.record(txn) {
      guard let decision = record.decision else {
        try await unlessOvertaken { try await plane.abort(txn) }
        continue
      }
      for shard in record.scope.shards { try await engine.finish(record, on: shard) }
      try await unlessOvertaken { try await plane.forget(txn) }
      return decision
    }
    return nil
  }

  /// Returns the transactions that a restore has left in doubt.
  @discardableResult
  func recover() async throws -> [TxnID] {
    var inDoubt: [TxnID] = []
    for record in try await plane.snapshot().transactions() {
      guard case .multiShardWrite(let owner, _) = record.scope, owner == node else { continue }
      do {
        try await finish(record.id)
      } catch {
        guard case Refusals.transactionInDoubt = error else { throw error }
        inDoubt.append(record.id)
      }
    }
    return inDoubt
  }

  /// Another process may decide or forget the transaction first.
  private func unlessOvertaken(_ write: () async throws -> Void) async throws {
    do {
      try await write()
    } catch ClusterError.alreadyDecided, ClusterError.unknownTransaction {}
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

  func finish(_ record: TxnRecord, on shard: ShardKey) {
    states.withLock { if $0[shard] == .prepared { $0[shard] = record.status } }
  }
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
      let coordinator = Coordinator(plane: plane, node: "a", engine: shards)
      let decision = try await coordinator.commit(coordinator.begin(on: keys), on: keys)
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

  @Test("After each restore, recover leaves alone what may have committed", arguments: [1, 2])
  func restored(times: Int) async throws {
    let scope = TxnScope.multiShardWrite(coordinator: "a", shards: keys)
    var plane = InMemoryControlPlane()
    _ = try await plane.propose(.raiseFeatureLevel(to: .newest))
    var open: [TxnID] = []
    for second in 1...times {
      open.append(try await plane.begin(scope))
      let now = WallTime.epoch.later(by: .seconds(1_800_000_000 + second))
      plane = InMemoryControlPlane(
        log: InMemoryLog(try plane.snapshot().refounded(at: now, savedAt: nil)))
    }
    let shards = Shards(refusing: nil)
    shards.states.withLock { $0 = [keys[0]: .committed, keys[1]: .prepared] }
    let coordinator = Coordinator(plane: plane, node: "a", engine: shards)
    #expect(try await coordinator.recover() == open)
    #expect(shards.states.withLock { $0[keys[1]] } == .prepared)
    let lost = TxnID(open[times - 1].rawValue + 1)
    let refusal = await #expect(throws: ClusterError.self) {
      _ = try await coordinator.finish(lost)
    }
    #expect(refusal == Refusals.transactionInDoubt(lost))

    let participants = keys.map { TxnParticipant(shard: $0, leader: "a") }
    for txn in open {
      try await plane.prepare(txn, participants: participants)
      try await plane.decide(txn, .commit)
    }
    let later = try await plane.begin(scope)
    #expect(try await coordinator.recover() == [])
    #expect(shards.states.withLock { $0[keys[1]] } == .committed)
    #expect(try await plane.record(later) == nil)
  }

  @Test("A process that is overtaken while it finishes still learns the decision")
  func overtaken() async throws {
    struct Overtaking: Participants {
      let other: Coordinator<InMemoryControlPlane>

      func prepare(_ txn: TxnID, on shard: ShardKey) {}
      func finish(_ record: TxnRecord, on shard: ShardKey) async throws {
        try await other.finish(record.id)
      }
    }
    let plane = InMemoryControlPlane()
    let other = Coordinator(plane: plane, node: "b", engine: Shards(refusing: nil))
    let txn = try await plane.begin(.multiShardWrite(coordinator: "a", shards: keys))
    let slow = Coordinator(plane: plane, node: "a", engine: Overtaking(other: other))
    #expect(try await slow.finish(txn) == .abort)
    #expect(try await slow.finish(txn) == nil)
  }
}
