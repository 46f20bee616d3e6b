import AionCatalog
import AionModel

/// Random commands about a few objects. Most are valid, and some must be refused.
struct CommandGenerator {
  private var generator: SplitMix64

  /// The batches so far, applied from index 1 on, to choose objects that exist.
  private(set) var state = ClusterState()

  init(seed: UInt64) { generator = SplitMix64(seed: seed) }

  /// A state of the newest feature level, with records of every kind.
  static func fullState(seed: UInt64) -> ClusterSnapshot {
    var generator = CommandGenerator(seed: seed)
    let kinds = ClusterSnapshot.recordKinds
    while generator.batches < 5_000,
      kinds.dropLast(11).contains(where: { $0.count(in: generator.state.snapshot) == 0 })
        || generator.batches < 600
    {
      _ = generator.batch()
    }
    // Random runs make no hosts, and have no keys.
    var state = generator.state
    let table = TableKey(database: state.snapshot.databases()[0].id, relation: 99)
    let request = CreateTableRequest(name: "hosted", database: table.database, id: table.relation)
    let commands =
      [.applyOnce(key: [1], fingerprint: 1), .raiseFeatureLevel(to: .newest)] + Command.host("h")
      + [
        .createTable(request, placements: [[.leader("h")]]), .dropTable(table),
        .createTable(
          CreateTableRequest(name: "kept", database: table.database, id: 98),
          placements: [[.leader("h")]]),
        .dropKeeping(.table(TableKey(database: table.database, relation: 98)), until: .epoch),
        .createTable(request, placements: [[.leader("h")]]),
        .changeShard(ShardKey(table: table, shard: 0), to: .survivor),
        Command(.beginTimeline(Timeline(from: 1, id: 2, family: 3))),
        Command(.noteStamps(DiskEvidence(of: "h", stamps: [1: .init(registration: 1, count: 2)]))),
      ]
    state.apply(CommandBatch(commands), at: state.snapshot.applied.next)
    let claim = Command.claimKey([2], fingerprint: 1, owner: 3, expiredThrough: 0)
    state.apply(CommandBatch([claim, .beginTxn(.local)]), at: state.snapshot.applied.next)
    state.rehearse(CommandBatch(.createDatabase("hidden")))
    let hidden = state.snapshot.lastDatabaseID
    state.rehearse(
      CommandBatch([.putMetadata([1], value: [2], in: hidden), .dropHidingKeys(hidden)]))
    state.rehearse(
      CommandBatch([
        .putExpiring([1], value: [2], expiry: .at(.distant)), .reserveNumbers([1], count: 3),
        .put("i/1", #"{"a":1,"b":"2030-01-01T00:00:00Z"}"#), .buildIndex(.sample),
      ]))
    return state.snapshot
  }

  mutating func batch() -> CommandBatch {
    batches += 1
    let batch = state.snapshot.featureLevel < .newest && oneIn(30) ? upgrade() : anyBatch()
    state.apply(batch, at: LogIndex(batches))
    return batch
  }

  /// The next feature level, and room for tables.
  private func upgrade() -> CommandBatch {
    let level = FeatureLevel(state.snapshot.featureLevel.rawValue + 1)
    return CommandBatch([
      .raiseFeatureLevel(to: level), .createDatabase("level\(level)", owner: "ada"),
      .upsertNode("a"), .upsertNode("b"), .openSession,
    ])
  }

  private mutating func anyBatch() -> CommandBatch {
    let count = oneIn(4) ? Int.random(in: 0...5, using: &generator) : 1
    var batch = CommandBatch((0..<count).map { _ in next() })
    if oneIn(10) { batch.expectedCatalogVersion = CatalogVersion(UInt64(small(5))) }
    if oneIn(10) { batch.expectedPlacementEpoch = PlacementEpoch(UInt64(small(5))) }
    if oneIn(3) { batch.stamp = stamp() }
    return batch
  }

  /// There are few sessions, and their sequence numbers advance slowly, so that duplicates and late
  /// writes are frequent. Some stamps are ones that no client would send.
  private mutating func stamp() -> SessionStamp {
    stamps += 1
    let base = stamps / 8
    let sequence =
      oneIn(40) ? UInt64.max : oneIn(20) ? base + 1_500 : base + UInt64(small(6))
    return SessionStamp(
      session: session(), sequence: SequenceNumber(sequence),
      answeredBelow: SequenceNumber(oneIn(3) ? base + UInt64(small(3)) : base / 2))
  }

  /// One of a few counted ids, or now and then of a few random ones.
  mutating func session() -> SessionID {
    let canBeRandom = state.snapshot.featureLevel >= .hasRandomSessions
    let first = canBeRandom && oneIn(2) ? SessionID.firstRandom.rawValue : 0
    return SessionID(first + UInt64(small(5)))
  }

  private var stamps: UInt64 = 0
  private var batches: UInt64 = 0

  mutating func next() -> Command { Self.lots[small(Self.lots.count)].random(&self) }

  private static let lots = CommandRow.all.flatMap { repeatElement($0, count: $0.weight) }

  mutating func endpoint() -> String { oneIn(10) ? "" : "host:\(small(3))" }

  /// An epoch of the last few batches, so that it is sometimes the current one.
  mutating func epoch() -> PlacementEpoch {
    PlacementEpoch(batches - min(batches, UInt64(small(12))))
  }

  mutating func txnID() -> TxnID {
    (oneIn(2) ? nil : one(of: state.snapshot.undecided())?.id) ?? TxnID(UInt64(small(30)))
  }

  mutating func participants() -> [TxnParticipant] {
    shardKeys().map { TxnParticipant(shard: $0, leader: oneIn(3) ? nodeID() : nil) }
  }

  mutating func scope() -> TxnScope {
    switch small(4) {
    case 0: .local
    case 1: .singleShard(shardKey())
    case 2: .readOnlyMultiShard(snapshot: SnapshotTimestamp(UInt64(small(9))), shards: shardKeys())
    default: .multiShardWrite(coordinator: nodeID(), shards: shardKeys())
    }
  }

  mutating func placements(of key: ShardKey) -> [ShardPlacement] {
    let nodes = Self.nodes.shuffled(using: &generator).prefix(small(4) + (oneIn(20) ? 0 : 1))
    var placements = nodes.enumerated().map { place, node in
      ShardPlacement(
        shard: key.shard, node: node,
        role: place == 0 ? .leader : oneIn(4) ? .learner : .follower,
        leaseEpoch: PlacementEpoch(UInt64(small(3))))
    }
    if oneIn(20), !placements.isEmpty { placements.append(placements[0]) }
    if oneIn(20), !placements.isEmpty { placements[0].role = .follower }
    if oneIn(20), !placements.isEmpty { placements[0].shard = 99 }
    return placements
  }

  mutating func shardKeys() -> [ShardKey] {
    (0..<small(4)).map { _ in shardKey() }
  }

  mutating func shardKey() -> ShardKey {
    if oneIn(2), let shard = one(of: state.snapshot.shards()) { return shard.key }
    return ShardKey(
      database: DatabaseID(UInt32(small(4))), relation: RelationID(UInt64(small(3))),
      shard: ShardID(UInt32(small(4))))
  }

  mutating func databaseID() -> DatabaseID { DatabaseID(UInt32(small(8))) }

  mutating func limit() -> UInt32? { oneIn(2) ? nil : UInt32(small(3)) }

  mutating func nodeID() -> NodeID { Self.nodes[small(Self.nodes.count)] }

  mutating func name() -> String { Self.names[small(Self.names.count)] }

  mutating func small(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &generator) }

  mutating func one<Elements: RandomAccessCollection>(of elements: Elements) -> Elements.Element? {
    elements.randomElement(using: &generator)
  }

  mutating func oneIn(_ bound: Int) -> Bool { small(bound) == 0 }

  private static let nodes: [NodeID] = ["a", "b", "c", "d", "a-node-with-a-long-name", "übung"]
  private static let names = ["ada", "Ada", "bob", "default", "größe", "carol", "", "a\tb", "dave"]
}

// The commands of feature level 2 refer to objects that exist, with few exceptions.
extension CommandGenerator {
  mutating func existingDatabase() -> DatabaseID {
    (oneIn(12) ? nil : one(of: state.snapshot.databases().prefix(3))?.id) ?? databaseID()
  }

  mutating func existingNode() -> NodeID {
    (oneIn(20) ? nil : one(of: state.snapshot.nodes())?.id) ?? nodeID()
  }

  mutating func table() -> TableKey {
    (oneIn(8) ? nil : one(of: state.snapshot.tables())?.key) ?? shardKey().table
  }

  mutating func policyName() -> String { oneIn(12) ? name() : ["near", "NEAR", "far"][small(3)] }

  mutating func schema() -> String { oneIn(12) ? name() : ["public", "Public", "x"][small(3)] }

  /// Few bytes, so that one value often begins with another.
  mutating func bytes() -> [UInt8] { (0..<small(4)).map { _ in [0, 97, 255][small(3)] } }

  mutating func point(for routing: TableRouting?) -> [UInt8] {
    guard routing == .hash, !oneIn(12) else { return bytes() }
    return [UInt8(small(8) * 32), 0, 0, 0, 0, 0, 0, UInt8(small(2))]
  }

  mutating func attributeKeys() -> [String] {
    (0..<small(3)).map { _ in oneIn(25) ? "a=b" : ["zone", "disk", "Zone"][small(3)] }
  }

  mutating func attributes() -> [NodeAttributeConstraint] {
    attributeKeys().map { NodeAttributeConstraint(key: $0, value: oneIn(25) ? "" : "v\(small(2))") }
  }

  /// A key of metadata, and often its current index.
  mutating func metadataTarget() -> (key: [UInt8], database: DatabaseID, expected: LogIndex?) {
    let (key, database) = (Array(bytes().prefix(2)), oneIn(2) ? .cluster : existingDatabase())
    let current = state.snapshot.metadata(key, in: database)?.index ?? .zero
    return (key, database, oneIn(2) ? nil : oneIn(3) ? LogIndex(UInt64(small(2))) : current)
  }

  mutating func creationOfTable() -> Command {
    var request = CreateTableRequest(
      name: name(), database: existingDatabase(), schema: schema(),
      routing: TableRouting.allCases[small(3)], policy: oneIn(5) ? policyName() : nil,
      leadership: oneIn(2) ? nil : .recorded, definition: bytes(), ifNotExists: oneIn(4))
    let routing = request.routing
    if routing == .modulo ? !oneIn(12) : oneIn(4) {
      let database = request.database
      let taken =
        oneIn(routing == .modulo ? 8 : 2) ? nil : one(of: state.snapshot.shards(in: database))
      request.id = taken?.key.table.relation ?? [1, 2, 16_385, 16_388][small(4)]
    }
    var count = 1 + small(3)
    if routing == .modulo {
      count = oneIn(12) ? 1 : 0
    } else if oneIn(2) {
      request.splitPoints = (1..<count).map { _ in point(for: routing) }
      if !oneIn(8) { request.splitPoints.sort { $0.lexicographicallyPrecedes($1) } }
    } else if routing == .key || oneIn(2) {
      request.shardCount = count
    }
    if oneIn(15) { request.shardCount = [0, 2, 16_385][small(3)] }
    if oneIn(15) { count = 0 }
    var numbers = (0..<UInt32(count)).shuffled(using: &generator)
    if count > 0, oneIn(20) { numbers[0] += 1 }
    return .createTable(request, placements: numbers.map { newPlacements(of: ShardID($0)) })
  }

  private mutating func newPlacements(of shard: ShardID) -> [ShardPlacement] {
    if oneIn(12) { return placements(of: ShardKey(database: 0, relation: 0, shard: shard)) }
    let (leader, other) = (existingNode(), existingNode())
    if leader == other { return [.leader(leader, of: shard)] }
    return [
      .leader(leader, of: shard),
      oneIn(3) ? .learner(other, of: shard) : .follower(other, of: shard),
    ]
  }
}
