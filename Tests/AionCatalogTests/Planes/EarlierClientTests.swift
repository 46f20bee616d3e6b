import AionCatalog
import AionModel
import TestSupport
import Testing

@Suite("Clients of earlier releases that follow changes")
struct EarlierClientTests {
  @Test(
    "They never see a shard of a range, and route as the group did, however late they are told",
    arguments: [0, 1] as [FeatureLevel], 0..<TestRun.count(full: 40, quick: 3 as UInt64))
  func safety(level: FeatureLevel, seed: UInt64) throws {
    let log = Log(seed: seed)
    var random = SplitMix64(seed: seed)
    var (follower, applied) = (ClusterState(), 0)
    while case let index = Int(follower.snapshot.applied.rawValue) + 1, index < log.states.count {
      let context: Comment = "level \(level), seed \(seed), index \(index)"
      /// A member's state that includes the change.
      func memberState() -> ClusterSnapshot {
        let lead = random.next() % 4 == 0 ? Int(random.next() % 30) : 0
        return log.states[min(index + lead, log.states.count - 1)]
      }
      var needsState = false
      let change = log.changes[index]
      switch change?.delivery(knowing: level, in: memberState()) {
      case nil, .nothing?: follower.advance(to: LogIndex(UInt64(index)))
      case .state?: needsState = true
      case .change?:
        let change = try #require(change).readable(at: level)
        try #require(change.batch.levels.known <= level, context)
        needsState = !follower.apply(change)
        applied += 1
      }
      // A change that it could not apply leaves the client at the state before.
      let candidates = needsState ? [index - 1, index] : [index]
      try #require(candidates.contains { follower.snapshot.routes(as: log.states[$0]) }, context)
      guard needsState else { continue }
      let state = memberState()
      follower = ClusterState(try state.fetched(at: level))
      try #require(follower.snapshot.routes(as: state), context)
    }
    #expect(applied > 40)
  }

  @Test(
    "Metadata, policies and attributes neither reach them nor make them fetch the state",
    arguments: [0, 1] as [FeatureLevel], 0..<3 as Range<UInt64>)
  func unconcerned(level: FeatureLevel, seed: UInt64) throws {
    var generator = CommandGenerator(seed: seed)
    var state = ClusterState(CommandGenerator.fullState(seed: seed))
    let opened = try state.apply(CommandBatch(.openSession), at: state.snapshot.applied.next).get()
    let session = state.snapshot.lastSessionID
    var follower = ClusterState(try state.snapshot.fetched(at: level))
    let rows = CommandRow.policies + CommandRow.metadata
    for number in 1...300 as ClosedRange<UInt64> {
      // Known commands in between must apply, although the client has missed writes of the session.
      let isKnown = number % 5 == 0
      let command =
        isKnown
        ? .createDatabase("db\(number)") : rows[generator.small(rows.count)].random(&generator)
      let sequence = SequenceNumber(number)
      let batch = CommandBatch(
        [command], expecting: state.snapshot.catalogVersion, placementEpoch: opened.placementEpoch,
        stamp: SessionStamp(session: session, sequence: sequence, answeredBelow: sequence))
      let index = state.snapshot.applied.next
      let change = Change(at: index, batch: batch, outcome: state.apply(batch, at: index))
      let delivery = change.delivery(knowing: level, in: state.snapshot)
      try #require(delivery == (isKnown ? .change : .nothing), "\(command)")
      let isAlike = isKnown ? follower.apply(change) : true
      try #require(isAlike && follower.snapshot.routes(as: state.snapshot), "\(command)")
    }
  }

  @Test(
    "They get the writes of a transaction; only a deleted prefix makes them fetch the state",
    arguments: [2, 3, 4] as [FeatureLevel], 0..<2 as Range<UInt64>)
  func transactions(level: FeatureLevel, seed: UInt64) throws {
    var generator = CommandGenerator(seed: seed)
    var state = ClusterState(
      try Machine.shop(with: .openSession, .raiseFeatureLevel(to: 5)).snapshot)
    var follower = ClusterState(try state.snapshot.fetched(at: level))
    var deliveries: Set<Change.Delivery> = []
    for number in 1...400 as ClosedRange<UInt64> {
      let context: Comment = "level \(level), seed \(seed), batch \(number)"
      let deletesPrefix = number % 10 == 0
      let sequence = SequenceNumber(number)
      let batch = CommandBatch(
        [
          .check(generator.condition()), .createDatabase("db\(number)"),
          deletesPrefix ? .deleteMetadataPrefix([1]) : CommandRow.metadata[0].random(&generator),
        ], stamp: SessionStamp(session: 1, sequence: sequence, answeredBelow: sequence))
      let index = state.snapshot.applied.next
      let change = Change(at: index, batch: batch, outcome: state.apply(batch, at: index))
      let delivery = change.delivery(knowing: level, in: state.snapshot)
      deliveries.insert(delivery)
      switch delivery {
      case .nothing: break
      case .change:
        let fits = follower.apply(change.readable(at: level))
        try #require(fits, context)
      case .state:
        try #require(deletesPrefix, context)
        follower = ClusterState(try state.snapshot.fetched(at: level))
      }
      let expected = state.snapshot.metadata(prefix: []).entries
      try #require(follower.snapshot.metadata(prefix: []).entries == expected, context)
      try #require(follower.snapshot.catalogVersion == state.snapshot.catalogVersion, context)
    }
    #expect(deliveries == [.nothing, .change, .state])
  }

  @Test(
    "They get the writes of random sessions without the stamps, and never fetch the state for them",
    arguments: [2, 4, 5] as [FeatureLevel])
  func randomSessions(level: FeatureLevel) throws {
    let (first, second) = (SessionID.firstRandom, SessionID(.max))
    var state = ClusterState(
      try Machine.shop(with: .raiseFeatureLevel(to: 6), .openRandomSession(first)).snapshot)
    var follower = ClusterState(try state.snapshot.fetched(at: level))
    let once = Command.applyOnce(key: [1], fingerprint: 1)
    let steps: [([Command], Change.Delivery)] = [
      ([.openRandomSession(second)], .nothing), ([.createDatabase("a")], .change),
      ([.createDatabase("a")], .nothing), ([.dropRole(name: "absent")], .nothing), ([], .nothing),
      ([once, .putMetadata([1], value: [2])], .change), ([once], .nothing),
      ([.closeSession(second), .createDatabase("b")], .change), ([.closeSession(first)], .nothing),
    ]
    for (number, (commands, expected)) in zip(UInt64(1)..., steps) {
      let stamp = SessionStamp(session: first, sequence: SequenceNumber(number), answeredBelow: 1)
      let batch = CommandBatch(commands, stamp: stamp)
      let index = state.snapshot.applied.next
      let change = Change(at: index, batch: batch, outcome: state.apply(batch, at: index))
      try #require(change.delivery(knowing: level, in: state.snapshot) == expected, "\(batch)")
      let fits = expected == .nothing || follower.apply(change.readable(at: level))
      try #require(fits, "\(batch)")
      #expect(try follower.snapshot.digest == state.snapshot.fetched(at: level).digest)
    }
  }

  @Test("The outcomes of tables in a session, which they cannot decode, become `done`")
  func outcomes() throws {
    var machine = try Machine.shop(with: .openSession)
    try machine.apply(
      CommandBatch(
        [.createTable("orders"), .splitShard(.orders(0)), .beginTxn(.local)],
        stamp: SessionStamp(session: 1, sequence: 1, answeredBelow: 1)))
    let kept = try machine.snapshot.fetched(at: 1).outcomes(of: 1)
    #expect(try kept.map { try $0.outcome.get().outcomes } == [[.done, .done, .began(1)]])
  }

  /// A random run, by index.
  private struct Log {
    var states = [ClusterSnapshot()]
    var changes: [Change?] = [nil]

    init(seed: UInt64) {
      var (generator, state) = (CommandGenerator(seed: seed), ClusterState())
      for index in (1...900 as ClosedRange<UInt64>).map({ LogIndex($0) }) {
        let batch = generator.batch()
        let outcome = state.apply(batch, at: index)
        states.append(state.snapshot)
        changes.append(state.change(by: batch, at: index, to: outcome))
      }
    }
  }
}

extension ClusterSnapshot {
  func fetched(at level: FeatureLevel) throws -> ClusterSnapshot {
    let sent = readable(at: level)
    var decoder = SnapshotDecoder()
    try decoder.read(sent.encoded())
    let received = try decoder.finish(appliedThrough: applied)
    try #require(received.digest == sent.digest)
    return received
  }

  /// Whether this copy has the nodes of `truth`, and exactly its shards without a range, and gives
  /// the same routes for their tables.
  fileprivate func routes(as truth: ClusterSnapshot) -> Bool {
    let ranged = truth.tables().filter { !$0.ranges.isEmpty }.map(\.key)
    let visible = truth.shards().filter { !ranged.contains($0.key.table) }
    let row = [UInt8](bigEndian: applied.rawValue)
    return tables().isEmpty && nodes() == truth.nodes() && Array(shards()) == visible
      && Set(visible.map(\.key.table)).allSatisfy {
        (try? resolveWriteShard(of: $0, key: row))
          == (try? truth.resolveWriteShard(of: $0, key: row))
      }
  }
}
