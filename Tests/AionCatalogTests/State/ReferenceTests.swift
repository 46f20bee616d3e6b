import AionModel
import AionPlane
import TestSupport
import Testing

@Suite("The state machine against a slow, obvious one")
struct ReferenceTests {
  static let seeds = 0..<TestRun.count(full: 200, quick: 5 as UInt64)

  @Test("Both answer and hold the same after every batch of a random run", arguments: seeds)
  func randomRun(seed: UInt64) {
    var generator = CommandGenerator(seed: seed)
    var state = ClusterState()
    var reference = ReferenceCluster()
    for index in 1...600 as ClosedRange<UInt64> {
      let batch = generator.batch()
      let answer = state.apply(batch, at: LogIndex(index))
      let expected = reference.apply(batch, at: index)
      // Wording a batch takes longer than applying it, so this is done only for a failure.
      var context: String {
        "seed \(seed), index \(index), \(batch): \(TestRun.command())"
      }
      guard answer == expected, isEqual(state.snapshot, reference) else {
        Issue.record("\(answer) instead of \(expected); \(context)")
        return
      }
      if index % 20 == 0 { expectSameRouting(state.snapshot, reference) { context } }
      if state.wasChanged, let table = differingTable(state.snapshot, reference, index) {
        Issue.record("table \(table) is read differently; \(context)")
        return
      }
    }
  }

  @Test("The same with hosts, steps of shards, keys and a restore", arguments: seeds)
  func hostedRun(seed: UInt64) throws {
    var reference = ReferenceCluster()
    try CommandGenerator.hostedRun(seed: seed) {
      reference.restore(as: $0)
    } apply: { batch, answer, state in
      var expected = reference.apply(batch, at: state.applied.rawValue)
      // The reference does not put the stage of a shard into words.
      if case .failure(Refusals.shardBusy) = expected, case .failure(Refusals.shardBusy) = answer {
        expected = answer
      }
      guard answer != expected || !isEqual(state, reference) else { return }
      let context = "seed \(seed), \(batch): \(TestRun.command())"
      try #require(Bool(false), "\(answer) instead of \(expected); \(context)")
    }
  }

  @Test("The same at the newest level, with both commands for idempotency keys", arguments: seeds)
  func keyedRun(seed: UInt64) throws {
    var (generator, state, reference) = (
      CommandGenerator(seed: seed), ClusterState(), ReferenceCluster()
    )
    for index in 1...300 as ClosedRange<UInt64> {
      var batch = index == 1 ? CommandBatch(.raiseFeatureLevel(to: .newest)) : generator.batch()
      if index > 1 { batch.commands.insert(generator.once(), at: 0) }
      let answer = state.apply(batch, at: LogIndex(index))
      let expected = reference.apply(batch, at: index)
      try #require(answer == expected, "seed \(seed), \(batch): \(TestRun.command())")
    }
  }

  @Test("Random runs carry out every command, and meet every refusal of the class ZA")
  func coverage() throws {
    var missing = Set(Command.kinds.map(\.name) + RefusalTextTests.samples.map(\.sqlState))
    // No random run fills the room for kept keys. `HiddenKeyTests` does.
    missing.remove(Refusals.tooManyKeptKeys.sqlState)
    // No random run has keys under an index. `IndexModelTests` and `IndexCommandTests` have.
    missing.subtract(["ZA147", "ZA148", "ZA149", "ZA150"])
    var steps: Set<String> = []
    missing.formUnion(TableRouting.allCases.map(\.description))
    for seed in 0..<24 as Range<UInt64> {
      try CommandGenerator.hostedRun(seed: seed, level: seed < 8 ? 2 : seed < 20 ? 3 : 7) { _ in
      } apply: { batch, outcome, _ in
        if case .failure(let error) = outcome { missing.remove(error.sqlState) }
        guard case .success(let applied) = outcome, applied.hasChanges else { return }
        missing.subtract(batch.commands.map(\.kind))
        guard batch.commands.count == 1, case .advanceShard(let step) = batch.commands[0] else {
          return
        }
        steps.insert(String("\(step.action)".prefix { $0 != "(" }))
      }
      var (generator, state) = (CommandGenerator(seed: seed), ClusterState())
      for index in 1...600 as ClosedRange<UInt64> {
        let batch = generator.batch()
        switch state.apply(batch, at: LogIndex(index)) {
        case .success: missing.subtract(batch.commands.map(\.kind))
        case .failure(let error): missing.remove(error.sqlState)
        }
        missing.subtract(state.snapshot.tables().map(\.routing.description))
      }
    }
    #expect(missing.isEmpty)
    #expect(steps.count == 17, "\(steps.sorted())")
  }

  /// A table whose name, policy, or route of a row is another one in the reference.
  private func differingTable(
    _ snapshot: ClusterSnapshot, _ reference: ReferenceCluster, _ index: UInt64
  ) -> TableKey? {
    let misnamed = reference.tables.first {
      snapshot.table(named: $0.name.asciiLowercased, in: $0.key.database, schema: $0.schema)?.key
        != $0.key
    }
    if let misnamed { return misnamed.key }
    return Set(reference.shards.map(\.key.table)).sorted().first { table in
      let starts = reference.table(table)?.ranges.map(\.start) ?? []
      let rows = starts + [[UInt8(index % 256)], Array("row \(index)".utf8)]
      return snapshot.policy(of: .table(table)) != reference.policy(of: table)
        || rows.contains { row in
          guard let shard = reference.shard(of: table, holding: row) else { return true }
          return Answer { () throws(ClusterError) in try reference.leader(of: shard) }
            != Answer { () throws(ClusterError) in
              try snapshot.resolveWriteShard(of: table, key: row)
            }
        }
    }
  }

  private func isEqual(_ snapshot: ClusterSnapshot, _ reference: ReferenceCluster) -> Bool {
    snapshot.catalogVersion == reference.catalogVersion
      && snapshot.placementEpoch == reference.placementEpoch
      && snapshot.featureLevel == reference.featureLevel
      && snapshot.databases() == reference.databases.sorted { $0.id < $1.id }
      && Set(snapshot.roles()) == Set(reference.roles)
      && snapshot.roles().count == reference.roles.count
      && snapshot.nodes() == reference.nodes
      && Array(snapshot.shards()) == reference.shards
      && snapshot.transactions() == reference.txns
      && snapshot.undecided() == reference.txns.filter { $0.decision == nil }
      && hasSameSessions(snapshot, reference)
      && snapshot.tables().map(ReferenceTable.init) == reference.tables
      && ReferenceHosting(snapshot) == reference.hosting
      && Set(snapshot.keptObjects().compactMap(\.target)) == Set(reference.drops.keys)
      && ReferenceExtras(snapshot) == reference.extras
      && snapshot.cluster.lastTableID.rawValue == reference.lastTable
  }

  private func hasSameSessions(_ snapshot: ClusterSnapshot, _ reference: ReferenceCluster) -> Bool {
    let sessions = snapshot.sessions()
    return sessions.count == reference.sessions.count
      && zip(sessions, reference.sessions).allSatisfy { session, expected in
        let outcomes = snapshot.outcomes(of: session.id)
        return session.id == expected.id && session.lastUsed.rawValue == expected.lastUsed
          && session.answeredBelow == expected.answeredBelow
          && outcomes.count == expected.outcomes.count
          && outcomes.allSatisfy { expected.outcomes[$0.sequence] == $0.outcome }
      }
  }

  @Test(
    "Both end the same sessions when there are too many", arguments: 0..<3 as Range<UInt64>)
  func tooManySessions(seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    var state = ClusterState()
    var reference = ReferenceCluster()
    func session() -> SessionID { SessionID(.random(in: 0..<16_500, using: &generator)) }
    for index in 1...400 as ClosedRange<UInt64> {
      var batch = CommandBatch(.openSession)
      switch index % 5 {
      case 0: batch = CommandBatch(.closeSession(session()))
      case 1, 2:
        batch = CommandBatch(.beginTxn(.local))
        batch.stamp = SessionStamp(session: session(), sequence: 1, answeredBelow: 1)
      default: break
      }
      if index == 1 {
        batch = CommandBatch([Command](repeating: .openSession, count: Limits.sessions - 50))
      }
      let applied = batch
      var context: String {
        "seed \(seed), index \(index), \(applied): \(TestRun.command())"
      }
      let answer = state.apply(batch, at: LogIndex(index))
      let expected = reference.apply(batch, at: index)
      #expect(answer == expected, "\(context)")
      if index % 100 == 0 {
        let isSame = hasSameSessions(state.snapshot, reference)
        #expect(isSame, "\(context)")
      }
    }
    #expect(reference.lastSession > Limits.sessions + 50)
    #expect(state.snapshot.sessions().count >= Limits.sessions - 1)
  }

  private func expectSameRouting(
    _ snapshot: ClusterSnapshot, _ reference: ReferenceCluster, _ context: () -> String
  ) {
    for shard in reference.shards {
      let leader = Answer { () throws(ClusterError) in try reference.leader(of: shard) }
      let asked = Answer { () throws(ClusterError) in try snapshot.leader(of: .key(shard.key)) }
      #expect(asked == leader, "\(shard.key), \(context())")
      let homonyms = reference.shards.filter { $0.key.shard == shard.key.shard }
      let byID = Answer { () throws(ClusterError) in try snapshot.leader(of: .id(shard.key.shard)) }
      if homonyms.count == 1 {
        #expect(byID == leader, "\(shard.key), \(context())")
      } else if case .leader = byID {
        // Not `#expect(throws:)`, which describes every error that it catches.
        Issue.record("\(shard.key) is found by an id that several shards have, \(context())")
      }
      #expect(
        snapshot.shards(of: shard.key.table)
          == reference.shards.filter { $0.key.table == shard.key.table }, "\(context())")
      #expect(
        snapshot.shards(in: shard.key.database)
          == reference.shards.filter { $0.key.database == shard.key.database }, "\(context())")
    }
    for node in reference.nodes {
      let replicas = reference.shards.flatMap(\.placements).filter { $0.node == node.id }
      #expect(snapshot.placementCount(on: node.id) == replicas.count, "\(node.id), \(context())")
      #expect(
        snapshot.replicaCounts(on: node.id)
          == ReplicaCounts(
            leaders: replicas.count { $0.role == .leader },
            followers: replicas.count { $0.role == .follower },
            learners: replicas.count { $0.role == .learner }), "\(node.id), \(context())")
    }
    let hosts = Set(reference.shards.flatMap(\.placements).map(\.node)).sorted()
    #expect(snapshot.replicaCounts().map(\.node) == hosts, "\(context())")
  }
}

extension ReferenceCluster {
  fileprivate func leader(of shard: ShardDescriptor) throws(ClusterError) -> ShardPlacement? {
    let leader = shard.placements.first { $0.role == .leader }
    if let leader, !isLive(leader.node) { throw .leaderDown(shard.key, leader: leader.node) }
    let voters = shard.placements.filter { $0.role != .learner }
    let live = voters.count { isLive($0.node) }
    if 2 * live <= voters.count {
      throw .quorumLost(shard.key, liveVoters: live, voters: voters.count)
    }
    return leader
  }
}

/// The result of a read, for comparison.
private enum Answer: Equatable {
  case leader(ShardPlacement?)
  case refused(ClusterError)

  init(_ read: () throws(ClusterError) -> ShardPlacement?) {
    do throws(ClusterError) {
      self = .leader(try read())
    } catch {
      self = .refused(error)
    }
  }
}
