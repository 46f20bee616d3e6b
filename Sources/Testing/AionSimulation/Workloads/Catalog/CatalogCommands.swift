package import AionCatalog
package import AionModel

/// Commands and queries about so few objects that clients get in each other's way.
///
/// With the opening of sessions and the raising of levels, they are all commands of the catalog.
package struct CatalogCommands {
  private let nodes: [NodeID] = ["a", "b", "c", "d", "e", "f"]
  private let names = ["ada", "bob", "carol", "dave"]
  /// The feature level of the group.
  private(set) var level = FeatureLevel.first
  private var tables = TableCommands()
  private var keys = KeyCommands()
  private var administration = AdministrationCommands()
  /// The last complete state that a client has read.
  private var seen: ClusterSnapshot?
  /// The newest transaction on a single shard.
  private var begun: (txn: TxnID, shard: ShardKey)?
  /// The newest registration of each node that a client has seen.
  private var registrations: [NodeID: NodeRegistration] = [:]
  /// Padding that makes snapshots and logs grow.
  private let owner: String

  package init(seed: UInt64) {
    var generator = SplitMix64(seed: seed)
    owner = String(repeating: "o", count: generator.number(in: 1...60))
  }

  private var isUpgraded: Bool { level >= 1 }

  /// Learns from an entry of the log what later commands can refer to.
  package mutating func note(_ batch: CommandBatch, _ applied: Applied) {
    administration.note(batch, applied)
    for (command, outcome) in zip(batch.commands, applied.outcomes) {
      if case .raiseFeatureLevel(let raised) = command { level = max(level, raised) }
      if case .beginTxn(.singleShard(let shard)) = command, case .began(let txn) = outcome {
        begun = (txn, shard)
      }
      tables.note(command, outcome, at: applied.index)
      keys.note(command, outcome, at: applied.index)
    }
  }

  package mutating func saw(_ state: ClusterSnapshot) { seen = state }

  /// A write that the feature level of the group allows.
  package func batch(at now: WallTime, _ generator: inout SplitMix64) -> CommandBatch {
    if level >= .floor, generator.below(4) == 0 { return rareBatch(&generator) }
    if level >= .expiresKeys, generator.below(5) == 0 {
      return keys.batch(at: now, level: level, &generator)
    }
    if level >= .keepsIndexes, generator.below(8) == 0 {
      return IndexCommands().batch(at: now, level: level, &generator)
    }
    if level >= .checksRanges, generator.below(10) == 0 {
      return tables.transaction(&generator)
    }
    guard generator.below(5) == 0 else { return CommandBatch(command(at: now, &generator)) }
    // Roles are changed one at a time, so that each change is an operation in the history.
    let count = generator.number(in: 0...6)
    return CommandBatch(
      (0..<count).map { _ in
        generator.below(2) == 0 ? aboutNodes(&generator) : aboutShards(&generator)
      })
  }

  private func rareBatch(_ generator: inout SplitMix64) -> CommandBatch {
    if let seen, generator.below(2) == 0 { return HostCommands().batch(for: seen, &generator) }
    switch generator.below(8) {
    case 0: return administration.exchangeOfSession(&generator)
    case 1, 2:
      let key = administration.idempotencyKey(at: level, &generator)
      return CommandBatch([key, aboutNodes(&generator)])
    default:
      return CommandBatch(
        administration.command(
          about: database(&generator), tables.shard(&generator).table, generator.one(of: nodes),
          owner: generator.one(of: names), &generator))
    }
  }

  func query(_ generator: inout SplitMix64) -> CatalogQuery {
    // The commands about hosts need a recent state.
    if level >= .floor, generator.below(4) == 0 { return .everything }
    return switch generator.below(5) {
    case 0: .database(database(&generator))
    case 1: .role(generator.one(of: names))
    case 2: .node(generator.one(of: nodes))
    case 3: .shards(of: shard(&generator).table)
    default: .transaction(TxnID(UInt64(generator.below(30))))
    }
  }

  private func command(at now: WallTime, _ generator: inout SplitMix64) -> Command {
    switch generator.below(level >= 2 ? 20 : 10) {
    case 0: aboutDatabases(at: now, &generator)
    case 1, 2: aboutRoles(&generator)
    case 3, 4: aboutNodes(&generator)
    case 5, 6, 7: aboutShards(&generator)
    case 8, 9: aboutTransactions(&generator)
    case 10, 11: checkingReferences(at: now, &generator)
    default: tables.command(on: nodes, &generator)
    }
  }

  /// The commands of feature level 2 that stand beside earlier ones.
  private func checkingReferences(at now: WallTime, _ generator: inout SplitMix64) -> Command {
    switch generator.below(3) {
    case 0: .dropIdleDatabase(database(&generator))
    case 1: .dropUnusedRole(name: generator.one(of: names))
    default: .startTxn(.singleShard(shard(&generator)), coordinator: nodes[0], at: now)
    }
  }

  private func aboutDatabases(at now: WallTime, _ generator: inout SplitMix64) -> Command {
    switch generator.below(5) {
    case 0: dropOrRestore(database(&generator))
    case 1: .renameDatabase(database(&generator), to: generator.one(of: names))
    case 2: .setDatabaseConnectionLimit(database(&generator), to: UInt32(generator.below(9)))
    default:
      .createDatabase(
        CreateDatabaseRequest(name: generator.one(of: names), owner: owner), createdAt: now)
    }
  }

  /// Drops a database. The first two cannot be dropped; for them another database is restored
  /// instead.
  private func dropOrRestore(_ id: DatabaseID) -> Command {
    guard isUpgraded, id <= .default else { return .dropDatabase(id) }
    let name = names[Int(id.rawValue)]
    return .restoreDatabase(
      DatabaseDescriptor(id: DatabaseID(id.rawValue + 4), name: name, owner: owner))
  }

  private func aboutRoles(_ generator: inout SplitMix64) -> Command {
    if generator.below(4) == 0 { return .dropRole(name: generator.one(of: names)) }
    return .upsertRole(
      ClusterRoleDescriptor(
        name: generator.one(of: names), canLogin: generator.below(2) == 0,
        connectionLimit: UInt32(generator.below(100))))
  }

  private func aboutNodes(_ generator: inout SplitMix64) -> Command {
    let node = generator.one(of: nodes)
    switch generator.below(9) {
    case 0: return .removeNode(node)
    case 1, 2, 3:
      // Drains come only once the group is upgraded, so that the seeds of other worlds stay valid.
      let isDrain = isUpgraded && generator.below(2) == 0
      let isWanted = generator.below(3) > 0
      return isDrain ? .setNodeDraining(node, to: isWanted) : .markNode(node, live: isWanted)
    case 4, 5: return .upsertNode(NodeDescriptor(id: node, rpcEndpoint: "\(owner):1"))
    case 6, 7: return registration(of: node, &generator)
    default:
      return .expireNode(node, registration: registrations[node]?.epoch ?? PlacementEpoch(1))
    }
  }

  /// Registers a node: for a new agent, or as a renewal, which may come from an agent that another
  /// has replaced.
  private func registration(of node: NodeID, _ generator: inout SplitMix64) -> Command {
    guard let timeToLive = TimeToLive(milliseconds: UInt32(1 + generator.below(5_000))) else {
      preconditionFailure("from 1 up")
    }
    let known = registrations[node]
    let isRenewed = generator.below(2) == 0
    let agent = isRenewed && generator.below(3) > 0 ? known?.agent : nil
    return .registerNode(
      node, rpcEndpoint: "\(owner):2", agent: agent ?? AgentID(UInt64(1 + generator.below(3))),
      timeToLive: timeToLive, renewing: isRenewed ? known?.epoch : nil)
  }

  /// Remembers the newest registration that a client has seen.
  mutating func saw(_ node: NodeDescriptor) {
    guard let seen = node.registration,
      seen.epoch > registrations[node.id]?.epoch ?? .zero
    else { return }
    registrations[node.id] = seen
  }

  private func aboutShards(_ generator: inout SplitMix64) -> Command {
    let key = shard(&generator)
    switch generator.below(8) {
    case 0:
      return isUpgraded && key.shard.rawValue % 2 == 0
        ? .removeShard(key) : .removeShards(of: key.table)
    case 1, 2: return .transferLeadership(key, to: generator.one(of: nodes))
    case 3, 4: return .updatePlacement(key, to: placements(of: key, &generator))
    default:
      return .upsertShard(ShardDescriptor(key: key, placements: placements(of: key, &generator)))
    }
  }

  private func aboutTransactions(_ generator: inout SplitMix64) -> Command {
    // A random transaction hardly ever has the random shard, so its preparation is refused.
    let known = isUpgraded && generator.below(2) == 0 ? begun : nil
    let txn = known?.txn ?? TxnID(UInt64(generator.below(30)))
    switch generator.below(6) {
    case 0: return .beginTxn(.singleShard(shard(&generator)))
    case 1: return .allocateReadSnapshot([shard(&generator)])
    case 2:
      let participant = TxnParticipant(shard: known?.shard ?? shard(&generator), leader: nil)
      return .prepareTxn(txn, participants: [participant])
    case 3, 4: return .decideTxn(txn, generator.below(3) == 0 ? .abort : .commit)
    default: return .forgetTxn(txn)
    }
  }

  private func placements(
    of key: ShardKey, _ generator: inout SplitMix64
  ) -> [ShardPlacement] {
    let first = generator.below(nodes.count)
    return (0..<generator.number(in: 1...4)).map { place in
      let role: ReplicaRole = place == 0 ? .leader : generator.below(4) == 0 ? .learner : .follower
      return ShardPlacement(
        shard: key.shard, node: nodes[(first + place) % nodes.count], role: role)
    }
  }

  private func shard(_ generator: inout SplitMix64) -> ShardKey {
    if level >= 2, generator.below(2) == 0 { return tables.shard(&generator) }
    return ShardKey(
      database: .default, relation: RelationID(UInt64(generator.below(2))),
      shard: ShardID(UInt32(generator.below(4))))
  }

  private func database(_ generator: inout SplitMix64) -> DatabaseID {
    DatabaseID(UInt32(generator.below(6)))
  }
}
