import AionCatalog
import AionModel
import Testing

/// A state machine that knows the next index.
struct Machine {
  var state = ClusterState()

  var snapshot: ClusterSnapshot { state.snapshot }

  @discardableResult
  mutating func apply(_ commands: Command...) throws(ClusterError) -> Applied {
    try apply(CommandBatch(commands))
  }

  @discardableResult
  mutating func apply(_ batch: CommandBatch) throws(ClusterError) -> Applied {
    try state.apply(batch, at: snapshot.applied.next).get()
  }

  /// Applies a batch that must be refused, and checks that the state has not changed.
  mutating func refusal(
    of commands: Command..., sourceLocation: SourceLocation = #_sourceLocation
  ) -> ClusterError? {
    refusal(of: CommandBatch(commands), sourceLocation: sourceLocation)
  }

  mutating func refusal(
    of batch: CommandBatch, sourceLocation: SourceLocation = #_sourceLocation
  ) -> ClusterError? {
    let before = snapshot
    let result = state.apply(batch, at: before.applied.next)
    #expect(snapshot.encoded() == before.encoded(), sourceLocation: sourceLocation)
    #expect(snapshot.digest == before.digest, sourceLocation: sourceLocation)
    #expect(snapshot.applied == before.applied.next, sourceLocation: sourceLocation)
    switch result {
    case .success(let applied):
      Issue.record("not refused: \(applied)", sourceLocation: sourceLocation)
      return nil
    case .failure(let error): return error
    }
  }

  /// The versions that the commands changed.
  mutating func bumps(
    of commands: Command..., sourceLocation: SourceLocation = #_sourceLocation
  ) throws -> Bumps {
    let before = snapshot
    let applied = try apply(CommandBatch(commands))
    let isSame = snapshot.encoded() == before.encoded()
    #expect(applied.hasChanges == !isSame, sourceLocation: sourceLocation)
    #expect((snapshot.digest == before.digest) == isSame, sourceLocation: sourceLocation)
    var bumps: Bumps = []
    if snapshot.catalogVersion != before.catalogVersion {
      #expect(snapshot.catalogVersion.index == snapshot.applied, sourceLocation: sourceLocation)
      bumps.insert(.catalog)
    }
    if snapshot.placementEpoch != before.placementEpoch {
      #expect(snapshot.placementEpoch.index == snapshot.applied, sourceLocation: sourceLocation)
      bumps.insert(.placement)
    }
    if !isSame { bumps.insert(.state) }
    return bumps
  }
}

struct Bumps: OptionSet, Hashable {
  let rawValue: Int

  static let catalog = Bumps(rawValue: 1)
  static let placement = Bumps(rawValue: 2)
  /// The bytes and the digest of the state have changed.
  static let state = Bumps(rawValue: 4)
  static let nothing: Bumps = []
}

extension ShardPlacement {
  /// Node `"a"` leads shard 0, and so on.
  static func leader(_ node: NodeID, of shard: ShardID = 0) -> ShardPlacement {
    ShardPlacement(shard: shard, node: node, role: .leader)
  }

  static func follower(_ node: NodeID, of shard: ShardID = 0) -> ShardPlacement {
    ShardPlacement(shard: shard, node: node, role: .follower)
  }

  static func learner(_ node: NodeID, of shard: ShardID = 0) -> ShardPlacement {
    ShardPlacement(shard: shard, node: node, role: .learner)
  }
}

extension Command {
  static func createDatabase(_ name: String, owner: String = "app") -> Command {
    .createDatabase(CreateDatabaseRequest(name: name, owner: owner), createdAt: .epoch)
  }

  static func upsertNode(_ id: NodeID, live: Bool = true) -> Command {
    .upsertNode(NodeDescriptor(id: id, rpcEndpoint: "\(id):7000", isLive: live))
  }

  static func upsertShard(_ key: ShardKey, _ placements: ShardPlacement...) -> Command {
    .upsertShard(ShardDescriptor(key: key, placements: placements))
  }
}

extension TimeToLive {
  static func seconds(_ count: UInt32) -> TimeToLive { .milliseconds(count * 1_000) }

  static func milliseconds(_ count: UInt32) -> TimeToLive {
    guard let time = TimeToLive(milliseconds: count) else { preconditionFailure("no time") }
    return time
  }
}

extension Machine {
  /// Feature level 2, the nodes a, b and c, and database 2.
  static let shop: [Command] = [
    .raiseFeatureLevel(to: 2), .upsertNode("a"), .upsertNode("b"), .upsertNode("c"),
    .createDatabase("shop"),
  ]

  /// `shop` at index 1, and then the commands at index 2.
  static func shop(with commands: Command...) throws(ClusterError) -> Machine {
    var machine = Machine()
    try machine.apply(CommandBatch(shop))
    try machine.apply(CommandBatch(commands))
    return machine
  }

  /// The message of a refusal, after its SQLSTATE.
  mutating func words(
    refusing commands: Command..., sourceLocation: SourceLocation = #_sourceLocation
  ) -> String {
    let error = refusal(of: CommandBatch(commands), sourceLocation: sourceLocation)
    return error.map { "\($0.sqlState) \($0.message)" } ?? ""
  }
}

extension TableKey {
  /// The first table of `Machine.shop`.
  static let orders = TableKey(database: 2, relation: 16_384)
}

extension ShardKey {
  static func orders(_ shard: ShardID) -> ShardKey { ShardKey(table: .orders, shard: shard) }
}

extension Command {
  /// A table of database 2. Its shards have the leader a, the follower b and the learner c.
  static func createTable(
    _ name: String, shards: UInt32 = 2, _ change: (inout CreateTableRequest) -> Void = { _ in }
  ) -> Command {
    var request = CreateTableRequest(name: name, database: 2)
    change(&request)
    let placements: [[ShardPlacement]] = (0..<shards).map { ShardID($0) }.map {
      [.leader("a", of: $0), .follower("b", of: $0), .learner("c", of: $0)]
    }
    return .createTable(request, placements: placements)
  }

  /// Gives the shards of a table of database 2 a record.
  static func adoptTable(_ name: String, id: RelationID) -> Command {
    .createTable(CreateTableRequest(name: name, database: 2, id: id, routing: .modulo))
  }
}
