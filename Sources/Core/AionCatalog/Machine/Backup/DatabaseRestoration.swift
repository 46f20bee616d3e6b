public import AionModel

/// A plan for restoring one database from a backup in a running group. `restoreDatabase` carries it
/// out.
///
/// Only the catalog's records come back, of the database and of all that belongs to it, such as its
/// tables, shards and metadata, and the policies that they name and the group lacks. The rows are
/// on the nodes, or in a backup of the engine. If the group still keeps the dropped database as it
/// is in the backup, the plan undoes the drop instead.
public struct DatabaseRestoration: Sendable {
  /// The differences between the restored database and the one in the backup.
  public struct Options: Sendable {
    /// The new name of the database; nil keeps the old one.
    public var name: String?
    /// The cluster of the running group. If the backup is of the same cluster, no other database
    /// has ever had the old id. Otherwise, or if this is nil, only ids above the highest assigned
    /// one are certain to be unused.
    public var cluster: ClusterID?
    /// Whether the database gets a new id even if it could keep its old one. A new id needs no
    /// feature level.
    public var takesNewID: Bool
    /// The node that becomes the leader of a shard if none of the nodes of its voters exists any
    /// more.
    public var substitute: NodeID?

    /// By default the database comes back as it was, as far as that is possible.
    public init(
      name: String? = nil, cluster: ClusterID? = nil, takesNewID: Bool = false,
      substitute: NodeID? = nil
    ) {
      self.name = name
      self.cluster = cluster
      self.takesNewID = takesNewID
      self.substitute = substitute
    }
  }

  /// The restored database, with its id.
  public let database: DatabaseDescriptor
  /// The id that the database has in the backup.
  public let oldID: DatabaseID
  /// The restored shards, with replicas on existing nodes only.
  public let shards: [ShardDescriptor]
  /// The number of replicas that are left out because their node does not exist, by node.
  public let leftOut: [NodeID: Int]
  /// The owner, if the backup has that role and the group does not.
  public let missingOwner: String?
  /// The shards that the substitute leads. They begin with the data that the substitute has: none,
  /// unless it was a learner.
  public let emptied: [ShardKey]
  /// Whether the database comes back with its rows, because it was still kept.
  public let undoesDrop: Bool
  /// The tables that begin without rows, because hosts delete the copies of a purged table.
  public let emptyTables: [String]
  /// The sequences that it raises first, because the backup's keys may use their numbers. Restart
  /// the other programs that draw from them.
  public var raisedSequences: [String] {
    sequences.raised.map { String(decoding: $0.key.bytes, as: UTF8.self) }
  }
  package let sequences: SequenceRaise
  /// The commands that write the records of the database, of all kinds.
  let contents: [Command]
  /// The catalog version for which the plan was made.
  let version: CatalogVersion
  /// Whether `createDatabase` would assign this id.
  let hasNextID: Bool

  /// Plans the restoration of the database `name` into the state `current`. Changes nothing.
  ///
  /// - Throws: `unknownDatabase`, `databaseExists`, `unknownNode` (the substitute); `other` if a
  ///   shard has no voter left, or if the database is kept and differs from the backup's;
  ///   `Refusals.overLimit` if its metadata has no room.
  public init(
    of name: String, from backup: CatalogBackup, into current: ClusterSnapshot,
    _ options: Options = Options()
  ) throws(ClusterError) {
    guard var database = backup.snapshot.database(named: name) else {
      throw .unknownDatabase(.name(name))
    }
    if let substitute = options.substitute, current.node(substitute) == nil {
      throw .unknownNode(substitute)
    }
    oldID = database.id
    database.name = options.name ?? database.name
    if let taken = current.database(named: database.name) {
      throw .databaseExists(name: taken.name)
    }
    let isOwn = options.cluster != nil && options.cluster == backup.cluster
    let keepsID = !options.takesNewID && Self.isUnused(oldID, isOwn: isOwn, in: current)
    database.id = keepsID ? oldID : try current.nextDatabaseID()
    let kept = keepsID ? current.kept(.database(oldID)) : nil
    undoesDrop = kept != nil
    sequences = SequenceRaise(to: backup.snapshot, from: current)
    // A database of several batches would otherwise be refused halfway.
    if kept == nil {
      try current.requireMetadataRoom(for: backup.snapshot.lengthOfKeys(in: oldID).bytes)
    }
    version = current.catalogVersion
    hasNextID = database.id == (try? current.nextDatabaseID())
    let owner = database.owner
    let isMissing = backup.snapshot.role(named: owner) != nil && current.role(named: owner) == nil
    missingOwner = isMissing ? owner : nil
    if let kept, var dropped = kept.database {
      try Self.check(undropOf: database, in: current, gives: backup.snapshot)
      dropped.name = database.name
      self.database = dropped
      self.shards = current.keptRecords(of: .database(oldID)).filter { $0.dropped == kept.dropped }
        .compactMap(\.shard)
      self.contents = [.undrop(.database(oldID), as: dropped.name)]
      leftOut = [:]
      emptied = []
      emptyTables = []
      return
    }
    emptyTables = backup.snapshot.tables(in: oldID).filter {
      $0.leadership != .recorded && !backup.snapshot.hostRecords.isEmpty
    }.map(\.qualifiedName)
    var filter = PlacementFilter(current, substitute: options.substitute)
    var shards: [ShardDescriptor] = []
    var contents = ClusterSnapshot.recordKinds.flatMap { [oldID] in
      $0.commands(restoring: oldID, of: backup.snapshot, as: database.id)
    }
    for case (let place, .upsertShard(let shard)) in contents.enumerated() {
      let placed = filter.placed(shard)
      shards.append(placed)
      contents[place] = .upsertShard(placed)
    }
    contents.addExpiries(of: backup.snapshot, in: oldID)
    self.shards = shards
    self.contents = contents.withTables(of: backup.snapshot, in: oldID, for: current)
    if var lost = filter.lost.first {
      lost.table.database = oldID
      throw .withoutVoters(lost, count: filter.lost.count, nodes: filter.leftOut.keys.sorted())
    }
    leftOut = filter.leftOut
    emptied = filter.emptied
    self.database = database
  }

  /// Checks that an undrop would give what the backup has. Replicas may have moved.
  private static func check(
    undropOf database: DatabaseDescriptor, in current: ClusterSnapshot,
    gives backup: ClusterSnapshot
  ) throws(ClusterError) {
    let id = database.id
    var future = ClusterState(current)
    let undrop = CommandBatch(.undrop(.database(id), as: database.name))
    _ = try future.apply(undrop, at: current.applied.next).get()
    let kept = future.snapshot
    func tables(of state: ClusterSnapshot) -> [TableDescriptor] {
      state.tables(in: id).map { table in
        var table = table
        table.version = .zero
        return table
      }
    }
    let hasSameKeys = MetadataRecord.run(in: id, of: kept).elementsEqual(
      MetadataRecord.run(in: id, of: backup)
    ) { one, other in
      let (one, other) = (
        MetadataRecord(one.key, one.value), MetadataRecord(other.key, other.value)
      )
      return one.key == other.key && one.entry.value == other.entry.value
        && kept.expiry(of: one.key)?.deadline == backup.expiry(of: other.key)?.deadline
    }
    let hasSameTables =
      tables(of: kept) == tables(of: backup)
      && kept.shards(in: id).map(\.key) == backup.shards(in: id).map(\.key)
    if hasSameKeys, hasSameTables, kept.database(id) == database { return }
    throw .other(
      sqlState: "55000",
      message: "the dropped database \(id) is still kept, and differs from the backup's. To get it "
        + "back as it was dropped, use aionctl databases undrop; to get the backup's, restore it "
        + "with --new-id (takesNewID)")
  }

  /// Whether no other database has ever had the id. Nodes find their rows by it.
  private static func isUnused(
    _ id: DatabaseID, isOwn: Bool, in current: ClusterSnapshot
  ) -> Bool {
    guard id > .default else { return false }
    return isOwn ? current.database(id) == nil : id > current.lastDatabaseID
  }
}

extension StateRecord {
  /// The commands that write a database's records of this kind into the database `new`.
  fileprivate static func commands(
    restoring old: DatabaseID, of backup: ClusterSnapshot, as new: DatabaseID
  ) -> [Command] {
    guard case .database(_, let restore) = parent else { return [] }
    return run(in: old, of: backup).map { restore(Self($0, $1), new) }
  }
}

extension [Command] {
  /// Gives each put the expiry that its key has in the backup.
  fileprivate mutating func addExpiries(of backup: ClusterSnapshot, in database: DatabaseID) {
    for case (let place, .putMetadata(let key, let value, let id, _)) in enumerated() {
      guard let expiry = backup.expiry(of: MetadataKey(database: database, bytes: key)) else {
        continue
      }
      self[place] = .putExpiring(key, value: value, in: id, expiry: expiry.forCopy)
    }
  }

  /// Moves the shards of each table of ranges into the command that creates it, so that they never
  /// exist without their ranges, and begins with the policies that the running group lacks.
  fileprivate func withTables(
    of backup: ClusterSnapshot, in database: DatabaseID, for current: ClusterSnapshot
  ) -> [Command] {
    let tables = backup.tables(in: database)
    let names = tables.map(\.policy) + [backup.attachedPolicy(of: .database(database))]
    var commands = Set(names.compactMap { $0.map(FoldedName.init) }).sorted()
      .filter { !current.policyRecords.contains($0) }
      .compactMap { backup.policyRecords[$0].map { Command.setPolicy($0.record) } }
    var ranged: [ShardKey: [ShardPlacement]] = [:]
    for command in self {
      if case .upsertShard(let shard) = command,
        case let old = TableKey(database: database, relation: shard.key.table.relation),
        backup.hasRanges(old)
      {
        ranged[ShardKey(table: old, shard: shard.key.shard)] = shard.placements
      } else if case .createTable(let request, _) = command,
        let table = request.id.flatMap({ backup.table(TableKey(database: database, relation: $0)) })
      {
        let shards = table.ranges.map { ranged[ShardKey(table: table.key, shard: $0.shard)] ?? [] }
        commands.append(.createTable(request, placements: shards))
      } else {
        commands.append(command)
      }
    }
    return commands
  }
}

/// Leaves out replicas on nodes that do not exist, and chooses leaders.
private struct PlacementFilter {
  private let current: ClusterSnapshot
  private let substitute: NodeID?
  private(set) var leftOut: [NodeID: Int] = [:]
  private(set) var emptied: [ShardKey] = []
  /// The shards that have no voter left.
  private(set) var lost: [ShardKey] = []

  init(_ current: ClusterSnapshot, substitute: NodeID?) {
    self.current = current
    self.substitute = substitute
  }

  mutating func placed(_ shard: ShardDescriptor) -> ShardDescriptor {
    let key = shard.key
    var placements: [ShardPlacement] = []
    for placement in shard.placements {
      if current.node(placement.node) == nil {
        leftOut[placement.node, default: 0] += 1
      } else {
        placements.append(placement)
      }
    }
    if !placements.contains(where: \.role.isVoting) {
      guard let substitute else {
        lost.append(shard.key)
        return shard
      }
      emptied.append(key)
      placements.removeAll { $0.node == substitute }
      placements.append(ShardPlacement(shard: key.shard, node: substitute, role: .leader))
    }
    chooseLeader(of: &placements)
    return ShardDescriptor(key: key, placements: placements)
  }

  /// Makes a live follower the leader if the leader is missing or down.
  private func chooseLeader(of placements: inout [ShardPlacement]) {
    let leader = placements.firstIndex { $0.role == .leader }
    if let leader, current.isLive(placements[leader].node) { return }
    let live = placements.firstIndex { $0.role == .follower && current.isLive($0.node) }
    guard let next = live ?? leader ?? placements.firstIndex(where: { $0.role == .follower })
    else { return }
    if let leader { placements[leader].role = .follower }
    placements[next].role = .leader
  }
}

extension ClusterError {
  fileprivate static func withoutVoters(
    _ shard: ShardKey, count: Int, nodes: [NodeID]
  ) -> ClusterError {
    let others = count > 1 ? " (and \(count - 1) more)" : ""
    let names = nodes.map(\.name).joined(separator: ", ")
    return .other(
      sqlState: "55000",
      message: "shard \(shard)\(others) had its voters on nodes that do not exist here; add them "
        + "first (\(names)), or name a node that leads such shards with what it has of them")
  }
}
