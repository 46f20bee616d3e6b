package import AionModel

/// A shard as a person gives it: `shop/16384/7`, with the name or the id of the database.
package struct ShardSubject: Hashable, Sendable {
  /// Nil if the id was given.
  package let database: String?
  /// The key. If a name was given, its database id is a placeholder.
  private let key: ShardKey

  package init?(_ text: String) {
    if let key = ShardKey(text: text) {
      (self.key, database) = (key, nil)
      return
    }
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    let name = parts.dropLast(2).joined(separator: "/")
    guard !name.isEmpty, UInt32(name) == nil,
      let key = ShardKey(text: "0/" + parts.suffix(2).joined(separator: "/"))
    else { return nil }
    (self.key, database) = (key, name)
  }

  /// The shards that may be meant: one for each database that has, or had, the name.
  package func keys(in data: DataDirectory) -> [ShardKey] {
    guard let database else { return [key] }
    return DatabaseNames.ids(named: database, in: data).sorted().map { id in
      ShardKey(table: TableKey(database: id, relation: key.table.relation), shard: key.shard)
    }
  }
}
