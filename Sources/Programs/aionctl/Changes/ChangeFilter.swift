import AionModel
import AionPlane
import AionRPC
import AionText

/// Selects the changes of a shard, a node or a database; without any of them, all changes.
///
/// Commands name databases by id, and do not name the nodes that a shard leaves. So the filter
/// learns both from the changes, which it must get in their order.
struct ChangeFilter {
  private var shard: (relation: RelationID, number: ShardID)?
  /// The databases that have had the name in `shard`.
  private var shardDatabases: DatabaseSubject?
  private var node: NodeShards?
  private var database: DatabaseSubject?
  var table: TableKey?
  var since: WallTime?

  init(
    shard: ShardName?, node: NodeID? = nil, database: DatabaseArgument? = nil,
    on plane: RemoteControlPlane
  ) async throws(ClusterError) {
    self.node = node.map { NodeShards(on: $0) }
    if let shard {
      shardDatabases = try await plane.subject(shard.table.database)
      let relation =
        if case .id(let id) = shard.table.relation { id } else {
          try await plane.key(of: shard.table).relation
        }
      self.shard = (relation, shard.shard)
    }
    if let database { self.database = try await plane.subject(database) }
  }

  /// Whether earlier changes may decide which later ones are selected.
  var learns: Bool { node != nil || database?.name != nil || shardDatabases?.name != nil }

  /// Takes the shards on the node from the state before the first change.
  mutating func begin(at state: ClusterSnapshot) { node?.begin(at: state) }

  /// Whether the change is selected. Also learns from the change.
  mutating func accepts(_ change: Change) -> Bool {
    let isRecent = since.map { change.proposedAt >= $0 } ?? true
    guard shard != nil || node != nil || database != nil || table != nil else { return isRecent }
    database?.learn(from: change)
    shardDatabases?.learn(from: change)
    let keys = shardKeys
    let isApplied = if case .success = change.outcome { true } else { false }
    var isSelected = false
    for (place, command) in change.batch.commands.enumerated() {
      let outcome = change.outcome.ofCommand(at: place)
      if shard == nil || keys.contains(where: { command.concerns($0, outcome: outcome) }),
        table.map({
          command.concerns($0, outcome: outcome) || command.subjects.changedShard?.table == $0
        }) ?? true,
        node?.isConcerned(by: command) ?? true, database.map({ command.concerns($0) }) ?? true
      {
        isSelected = true
      }
      if isApplied { node?.apply(command, outcome: outcome) }
    }
    return isSelected && isRecent
  }

  /// The key that the selected shard has in a change; nil if the change does not concern it.
  func shard(in change: Change) -> ShardKey? {
    shardKeys.last { !change.commands(concerning: $0).isEmpty }
  }

  private var shardKeys: [ShardKey] {
    guard let shard, let shardDatabases else { return [] }
    return shardDatabases.ids.sorted().map { id in
      ShardKey(table: TableKey(database: id, relation: shard.relation), shard: shard.number)
    }
  }

  /// - Throws: If neither the state nor a change so far has the name of the shard's database.
  func requireKnownShard() throws(ClusterError) {
    if let refusal = shardDatabases?.refusal { throw refusal }
  }

  /// Nil unless neither the state nor a change so far has the name of the database.
  var unknownDatabase: ClusterError? { database?.refusal }
}

extension DatabaseSubject {
  /// Adds the ids that get the name in this change.
  fileprivate mutating func learn(from change: Change) {
    guard let name, case .success(let applied) = change.outcome else { return }
    for case .created(let created) in applied.outcomes where created.name.asciiLowercased == name {
      ids.insert(created.id)
    }
    for command in change.batch.commands {
      switch command {
      case .restoreDatabase(let restored) where restored.name.asciiLowercased == name:
        ids.insert(restored.id)
      case .renameDatabase(let id, let newName) where newName.asciiLowercased == name:
        ids.insert(id)
      default: break
      }
    }
  }

  fileprivate var refusal: ClusterError? {
    guard ids.isEmpty, let name else { return nil }
    return .other(
      sqlState: ClusterError.unknownDatabase(.name(name)).sqlState,
      message: "database \(JSONValue.text(name)) does not exist, and no change that was read "
        + "gives its id; for a dropped database give its id, or read the log with aionlog history")
  }
}

extension RemoteControlPlane {
  /// The database that has this id or name now. A name that no database has is kept without an id.
  fileprivate func subject(
    _ argument: DatabaseArgument
  ) async throws(ClusterError) -> DatabaseSubject {
    guard argument.id == nil, let name = argument.name else {
      return DatabaseSubject(ids: [try await id(of: argument)], name: nil)
    }
    let found = try await database(named: name)
    return DatabaseSubject(ids: found.map { [$0.id] } ?? [], name: name)
  }
}
