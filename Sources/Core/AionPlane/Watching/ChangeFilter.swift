import AionCatalog
public import AionModel

/// Chooses changes of a ``ChangeStream``. A change matches as a whole if one of the records that it
/// has changed does. Refused batches match no filter.
///
/// The drop or the undrop of a database names only that database, and not the tables or keys in it.
/// So after such a command, read the records that you watch again.
public struct ChangeFilter: Hashable, Sendable {
  enum Subject: Hashable {
    case table(TableKey)
    case node(NodeID)
    case database(DatabaseID)
    case metadata(prefix: [UInt8], DatabaseID)
  }

  let subject: Subject

  /// Changes of a table or of its shards, and the drop or return of its database.
  public static func table(_ table: TableKey) -> Self { Self(subject: .table(table)) }

  /// Changes of a database, and of its tables, shards and metadata.
  package static func database(_ id: DatabaseID) -> Self { Self(subject: .database(id)) }

  /// Changes of a node, and of the shards that have a replica on it before or afterwards.
  public static func node(_ node: NodeID) -> Self { Self(subject: .node(node)) }

  /// Changes of the keys that begin with `prefix`, and the drop or return of their database.
  public static func metadata(prefix: [UInt8], in database: DatabaseID = .cluster) -> Self {
    Self(subject: .metadata(prefix: prefix, database))
  }
}

extension ChangeFilter {
  /// Nil for a node.
  var databaseID: DatabaseID? {
    switch subject {
    case .table(let key): key.database
    case .database(let id), .metadata(_, let id): id
    case .node: nil
    }
  }

  /// `WatcherIndex` finds the filters of a topic by the same rules.
  func matches(_ topic: ChangeSummary.Topic) -> Bool {
    switch topic {
    case .table(let key): return subject == .table(key) || subject == .database(key.database)
    case .node(let node): return subject == .node(node)
    case .database(let id): return subject == .database(id)
    case .wholeDatabase(let id): return databaseID == id
    case .entry(let key, _, let id):
      if case .metadata(let prefix, id) = subject { return key.starts(with: prefix) }
      return subject == .database(id)
    case .manyEntries(let id, let changed):
      if case .metadata(let prefix, id) = subject {
        return prefix.starts(with: changed) || changed.starts(with: prefix)
      }
      return subject == .database(id)
    }
  }
}
