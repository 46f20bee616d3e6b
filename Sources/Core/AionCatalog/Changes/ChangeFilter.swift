public import AionModel

/// Chooses changes of a ``ChangeStream``. A change matches as a whole if one of its commands does.
/// Refused batches match no filter.
public struct ChangeFilter: Hashable, Sendable {
  fileprivate enum Subject: Hashable {
    case table(TableKey)
    case node(NodeID)
    case database(DatabaseID)
    case metadata(prefix: [UInt8], DatabaseID)
  }

  fileprivate let subject: Subject

  /// Changes of a table or of its shards, and the dropping of its database.
  public static func table(_ table: TableKey) -> Self { Self(subject: .table(table)) }

  /// Changes of a database, and of its tables, shards and metadata.
  package static func database(_ id: DatabaseID) -> Self { Self(subject: .database(id)) }

  /// Changes of a node, and of the shards that have a replica on it before or afterwards.
  ///
  /// The stream begins by taking a snapshot, for which a remote control plane fetches the complete
  /// state. Of the changes before that snapshot it passes all that may concern the node.
  public static func node(_ node: NodeID) -> Self { Self(subject: .node(node)) }

  /// Changes of the metadata whose keys begin with `prefix`, and the dropping of their database.
  public static func metadata(prefix: [UInt8], in database: DatabaseID = .cluster) -> Self {
    Self(subject: .metadata(prefix: prefix, database))
  }
}

/// Applies filters to consecutive changes.
package struct ChangeSieve: Sendable {
  private let filters: [ChangeFilter]
  /// For filters by node: a command that takes a replica away need not name its node.
  private var state: ClusterState?
  package private(set) var needsState: Bool

  package init(_ filters: [ChangeFilter]) {
    self.filters = filters
    needsState = filters.contains { if case .node = $0.subject { true } else { false } }
  }

  package mutating func begin(at snapshot: ClusterSnapshot) {
    (state, needsState) = (ClusterState(snapshot), false)
  }

  package mutating func passes(_ change: Change) -> Bool {
    guard !filters.isEmpty else { return true }
    let hosts = nodesWithChangedShards(by: change)
    return change.batch.commands.enumerated().contains { place, command in
      guard let outcome = change.outcome.ofCommand(at: place) else { return false }
      return filters.contains { filter in
        switch filter.subject {
        case .table(let table): command.concerns(table, outcome: outcome)
        case .database(let id): command.changes(database: id, outcome: outcome)
        case .node(let node):
          command.concerns(node) || hosts?.contains(node) ?? command.subjects.mayChangeOtherNodes
        case .metadata(let prefix, let database): command.changesMetadata(prefix, in: database)
        }
      }
    }
  }

  /// - Returns: nil if they are unknown.
  private mutating func nodesWithChangedShards(by change: Change) -> Set<NodeID>? {
    guard let before = state?.snapshot, change.index > before.applied else { return nil }
    guard state?.apply(change) == true, let after = state?.snapshot else {
      state = nil
      return nil
    }
    var shards = change.batch.commands.compactMap { $0.subjects.changedShard.flatMap(after.shard) }
    after.forEachShardChanged(since: before.shardVersion) { old, new in
      if old != new { shards += [old, new].compactMap(\.self) }
    }
    return Set(shards.lazy.flatMap(\.placements).map(\.node))
  }
}

extension CommandSubjects {
  /// Also a transfer, whose former leader is not named.
  fileprivate var mayChangeOtherNodes: Bool { mayChangeUnnamedNode || changedShard != nil }
}

extension Command {
  fileprivate func changes(database id: DatabaseID, outcome: CommandOutcome) -> Bool {
    if case .created(let database) = outcome { return database.id == id }
    return concerns(DatabaseSubject(ids: [id], name: nil)) || subjects.table?.database == id
      || changesMetadata([], in: id)
  }

  fileprivate func changesMetadata(_ prefix: [UInt8], in database: DatabaseID) -> Bool {
    if case .removedDatabase(database)? = subjects.replicas { return true }
    if case .putMetadata(let key, _, database, _) = self { return key.starts(with: prefix) }
    if case .deleteMetadata(let key, database, _) = self { return key.starts(with: prefix) }
    return false
  }
}
