import AionCatalog
import AionFields
import AionModel
package import AionText

extension RecordChange {
  /// `created`, `removed` or `changed`.
  package var kind: String { before == nil ? "created" : after == nil ? "removed" : "changed" }

  /// The change in words: `changed node a: isLive true → false`.
  package var words: String {
    switch (before, after) {
    case (let before?, let after?):
      let changes = before.changes(to: after).map { "\($0.name) \($0.from) → \($0.to)" }
      return "changed \(after.title): " + changes.joined(separator: ", ")
    case (nil, let after?): return "created \(after.words)"
    case (let before?, nil): return "removed \(before.words)"
    case (nil, nil): return ""
    }
  }

  package var fields: JSONValue {
    var object = JSONValue.object([.init("change", .text(kind))])
    object.add("before", before?.fields)
    object.add("after", after?.fields)
    return object
  }
}

extension CatalogRecord {
  /// The kind and the name of the record: `shard 1/16384/shard-7`.
  package var title: String {
    switch self {
    case .database(let database): "database \(database.id) \(quoted(database.name))"
    case .role(let role): "role \(quoted(role.name))"
    case .node(let node): "node \(escaped(node.id.name))"
    case .shard(let shard): "shard \(shard.key)"
    case .txn(let txn): "transaction \(txn.id)"
    case .session(let session): "session \(session.id)"
    }
  }
}
