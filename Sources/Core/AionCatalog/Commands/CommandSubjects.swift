package import AionModel

/// The objects that a command concerns. `aionlog` and `aionctl changes` find commands by them.
package struct CommandSubjects {
  /// An existing database that the command changes.
  var database: DatabaseID?
  /// The id of a database that the command creates, if the command chooses the id.
  var newDatabase: DatabaseID?
  /// The name that the command gives to a database.
  var databaseName: String?
  /// A record that `aionlog history` finds by name, such as a role.
  var named: (type: any NamedRecord.Type, name: String)?
  /// The node whose address or attributes the command sets. A node's certificate allows that for
  /// this node only.
  package var registeredNode: NodeID?
  /// Nodes besides `registeredNode` and those of `replicas`.
  var nodes: [NodeID] = []
  /// Shards that the command names and does not change.
  var shards: [ShardKey] = []
  var replicas: ReplicaChange?
  /// Whether it changes only records of which releases before feature level 2 are not told.
  var movesNoVersion = false

  /// What a command does to the replicas of shards.
  enum ReplicaChange {
    case placed(ShardKey, [ShardPlacement], expected: [ShardPlacement]? = nil)
    case led(ShardKey, by: NodeID)
    case removed(ShardKey)
    case removedTable(TableKey)
    case removedDatabase(DatabaseID)
  }

  /// The existing database that the command changes, or whose shards it changes.
  package var changedDatabase: DatabaseID? {
    switch replicas {
    case .placed(let key, _, _), .led(let key, _), .removed(let key): key.database
    case .removedTable(let table): table.database
    case .removedDatabase(let id): id
    case nil: database
    }
  }

  /// The one shard that the command changes.
  var changedShard: ShardKey? {
    switch replicas {
    case .placed(let key, _, _), .led(let key, _), .removed(let key): key
    case .removedTable, .removedDatabase, nil: nil
    }
  }

  package var givesDatabaseName: Bool { databaseName != nil || newDatabase != nil }

  package var mayRemoveReplica: Bool {
    switch replicas {
    case .placed, .removed, .removedTable, .removedDatabase: true
    case .led, nil: false
    }
  }
}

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
  package var subjects: CommandSubjects { value(of: Subjects.self) }

  private enum Subjects: CommandVisitor {
    static func visit(_ command: some CatalogCommand, _: inout Void) -> CommandSubjects {
      command.subjects
    }
  }

  /// Dropping a database or the shards of a table concerns each of the shards.
  package func concerns(_ shard: ShardKey) -> Bool {
    let subjects = subjects
    return switch subjects.replicas {
    case .placed(let key, _, _), .led(let key, _), .removed(let key): key == shard
    case .removedTable(let table): table == shard.table
    case .removedDatabase(let id): id == shard.database
    case nil: subjects.shards.contains(shard)
    }
  }

  package func concerns(_ node: NodeID) -> Bool {
    let subjects = subjects
    if subjects.registeredNode == node || subjects.nodes.contains(node) { return true }
    return switch subjects.replicas {
    case .placed(_, let placements, let expected):
      (placements + (expected ?? [])).contains { $0.node == node }
    case .led(_, let leader): leader == node
    case .removed, .removedTable, .removedDatabase, nil: false
    }
  }

  package func concerns(_ database: DatabaseSubject) -> Bool {
    let subjects = subjects
    if let name = subjects.databaseName, name.asciiLowercased == database.name { return true }
    if let id = subjects.changedDatabase ?? subjects.newDatabase, database.ids.contains(id) {
      return true
    }
    return subjects.shards.contains { database.ids.contains($0.database) }
  }

  package func concerns<Record: NamedRecord>(_: Record.Type, named name: String) -> Bool {
    guard let named = subjects.named, named.type is Record.Type else { return false }
    return !name.isEmpty && Record.key(named: named.name) == Record.key(named: name)
  }
}
