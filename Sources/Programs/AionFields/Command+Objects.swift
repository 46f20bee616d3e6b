package import AionCatalog
package import AionModel

// The objects that a command concerns, for filters. Dropping a database or a table's shards
// concerns each of them.

/// A database by id, by name, or by a name and the ids that are known to have had it.
package struct DatabaseSubject: Sendable {
  package var ids: Set<DatabaseID>
  package var name: String?

  package init(ids: Set<DatabaseID>, name: String?) {
    self.ids = ids
    self.name = name?.asciiLowercased
  }
}

extension Command {
  package func concerns(_ shard: ShardKey) -> Bool {
    switch self {
    case .dropDatabase(let id): id == shard.database
    case .removeShards(let table): table == shard.table
    default: shards.contains(shard)
    }
  }

  package func concerns(_ node: NodeID) -> Bool {
    switch self {
    case .upsertNode(let descriptor): descriptor.id == node
    case .markNode(let id, _), .removeNode(let id), .setNodeDraining(let id, _),
      .registerNode(let id, _, _, _, _), .expireNode(let id, _), .transferLeadership(_, let id):
      id == node
    case .upsertShard(let shard): shard.placement(on: node) != nil
    case .updatePlacement(_, let placements, let expected):
      (placements + (expected ?? [])).contains { $0.node == node }
    case .beginTxn(.multiShardWrite(let coordinator, _)): coordinator == node
    case .prepareTxn(_, let participants): participants.contains { $0.leader == node }
    default: false
    }
  }

  package func concerns(_ database: DatabaseSubject) -> Bool {
    switch self {
    case .bootstrapDefault: database.ids.contains(.default)
    case .createDatabase(let request, _): request.name.asciiLowercased == database.name
    case .restoreDatabase(let restored):
      database.ids.contains(restored.id) || restored.name.asciiLowercased == database.name
    case .renameDatabase(let id, let name):
      database.ids.contains(id) || name.asciiLowercased == database.name
    case .dropDatabase(let id), .setDatabaseOwner(let id, _), .setDatabaseTablespace(let id, _),
      .setDatabaseConnectionLimit(let id, _), .setDatabaseAllowsConnections(let id, _),
      .setDatabaseIsTemplate(let id, _):
      database.ids.contains(id)
    case .removeShards(let table): database.ids.contains(table.database)
    default: shards.contains { database.ids.contains($0.database) }
    }
  }

  package func concerns(role: String) -> Bool {
    let name =
      switch self {
      case .bootstrapDefault(let owner): owner
      case .createDatabase(let request, _): request.owner
      case .restoreDatabase(let database): database.owner
      case .setDatabaseOwner(_, let owner): owner
      case .upsertRole(let role): role.name
      case .dropRole(let name): name
      default: ""
      }
    return !name.isEmpty && name.asciiLowercased == role.asciiLowercased
  }

  /// The shards that the command names one by one.
  private var shards: [ShardKey] {
    switch self {
    case .upsertShard(let shard): [shard.key]
    case .updatePlacement(let key, _, _), .transferLeadership(let key, _), .removeShard(let key):
      [key]
    case .beginTxn(let scope): scope.shards
    case .allocateReadSnapshot(let shards): shards
    case .prepareTxn(_, let participants): participants.map(\.shard)
    default: []
    }
  }
}

extension Command {
  /// The database that the command names by id.
  package var databaseByID: DatabaseID? {
    switch self {
    case .dropDatabase(let id), .renameDatabase(let id, _), .setDatabaseOwner(let id, _),
      .setDatabaseTablespace(let id, _), .setDatabaseConnectionLimit(let id, _),
      .setDatabaseAllowsConnections(let id, _), .setDatabaseIsTemplate(let id, _):
      id
    case .removeShards(let table): table.database
    case .upsertShard(let shard): shard.key.database
    case .updatePlacement(let key, _, _), .transferLeadership(let key, _), .removeShard(let key):
      key.database
    default: nil
    }
  }
}
