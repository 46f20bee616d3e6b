package import AionCatalog
import AionFields
package import AionModel
package import AionText

/// A record of the state, of any kind.
package enum CatalogRecord: Hashable, Sendable {
  case database(DatabaseDescriptor)
  case role(ClusterRoleDescriptor)
  case node(NodeDescriptor)
  case shard(ShardDescriptor)
  case txn(TxnRecord)
  case session(SessionRecord)

  /// The record in the words of the command that writes it.
  package var words: String {
    switch self {
    case .database(let database):
      let request = CreateDatabaseRequest(like: database)
      let words = Command.createDatabase(request, createdAt: database.createdAt).description
      return "database \(database.id)" + words.dropFirst("create database".count)
    case .role(let role): return Self.written(by: .upsertRole(role))
    case .node(let node): return Self.written(by: .upsertNode(node))
    case .shard(let shard): return Self.written(by: .upsertShard(shard))
    case .txn(let txn):
      let begun = Command.beginTxn(txn.scope).description.dropFirst("begin a transaction, ".count)
      return "transaction \(txn.id), \(txn.status), \(begun)"
    case .session(let session): return "session \(session.id), last used at \(session.lastUsed)"
    }
  }

  private static func written(by command: Command) -> String {
    String(command.description.dropFirst("upsert ".count))
  }

  /// The record for programs: `record` is its kind.
  package var fields: JSONValue {
    switch self {
    case .database(let database): Self.fields("database", database)
    case .role(let role): Self.fields("role", role)
    case .node(let node): Self.fields("node", node)
    case .txn(let txn): Self.fields("txn", txn)
    case .session(let session): Self.fields("session", session)
    case .shard(let shard):
      .object(
        Self.fields("shard", shard).members
          + (shard.leader.map { [.init("epoch", .unsigned($0.leaseEpoch.rawValue))] } ?? []))
    }
  }

  private static func fields(_ kind: String, _ value: Any) -> JSONValue {
    .object([.init("record", .text(kind))] + JSONValue(reflecting: value).members)
  }
}

extension CatalogRecord {
  /// The fields that differ in another version of the record: `placements ["a:leader"] →
  /// ["b:leader"]`.
  package func changes(to other: CatalogRecord) -> [(name: String, from: JSONValue, to: JSONValue)]
  {
    let (before, after) = (fields, other.fields)
    let names =
      before.members.map(\.name)
      + after.members.map(\.name).filter { before[$0] == nil }
    return names.compactMap { name in
      let (from, to) = (before[name] ?? .null, after[name] ?? .null)
      return from == to ? nil : (name, from, to)
    }
  }
}
