import AionCatalog
package import AionModel

/// A table as a person gives it: `shop.orders`, `shop.archive.orders` with a schema, or
/// `shop/16384`. The database may be given by its id.
package struct TableSubject: Hashable, Sendable {
  private enum Table: Hashable {
    case id(RelationID)
    case name(String, schema: String)
  }

  package let database: String
  private let table: Table

  /// `public.orders`; nil if the id was given.
  package var name: String? {
    if case .name(let name, let schema) = table { "\(schema).\(name)" } else { nil }
  }

  package init?(_ text: some StringProtocol) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false).map { String($0) }
    if let slash = text.lastIndex(of: "/"), let id = UInt64(text[text.index(after: slash)...]) {
      (database, table) = (String(text[..<slash]), .id(RelationID(id)))
    } else if (2...3).contains(parts.count), !parts.contains("") {
      let schema = parts.count == 3 ? parts[1] : TableDescriptor.defaultSchema
      (database, table) = (parts[0], .name(parts[parts.count - 1], schema: schema))
    } else {
      return nil
    }
    guard !database.isEmpty else { return nil }
  }

  /// The tables that may be meant: each one that has, or had, the name.
  package func keys(in data: DataDirectory) -> [TableKey] {
    // The inspector prints tables with the id of their database, so here a bare number is that.
    let argument = DatabaseArgument(database)
    let ids =
      argument.id.map { [$0] } ?? DatabaseNames.ids(named: argument.name ?? "", in: data).sorted()
    switch table {
    case .id(let relation): return ids.map { TableKey(database: $0, relation: relation) }
    case .name(let name, let schema):
      guard !ids.isEmpty, let replay = try? StateReplay(oldestOf: data),
        var log = try? CommittedReplay(replay, of: data, skips: true, includesUndecided: true)
      else { return [] }
      var keys: Set<TableKey> = []
      while true {
        for id in ids {
          let found = log.replay.state.snapshot.table(named: name, in: id, schema: schema)
          if let found { keys.insert(found.key) }
        }
        guard let step = try? log.next() else { return keys.sorted() }
        if case .entry(let entry) = step { _ = try? log.replay.apply(entry) }
      }
    }
  }
}
