import AionCatalog
import AionModel

extension Console {
  func name(of key: TableKey) -> String {
    let database = state.database(key.database)?.name ?? "\(key.database)"
    guard let table = state.table(key) else { return "\(database)/\(key.relation)" }
    return "\(database).\(table.schema == "public" ? table.name : table.qualifiedName)"
  }

  func withNames(_ text: String) -> String { state.withTableNames(text.cut(to: ByteCount(400))) }

  /// The table in a parameter; nil if that is not given.
  func table(named parameter: String) throws -> TableKey? {
    try target[parameter].map { text in
      guard let key = table(text[...]) else {
        throw Problem.missing("table \(text); write shop.orders, or its ids")
      }
      return key
    }
  }

  func shard(named parameter: String) throws -> ShardKey? {
    try target[parameter].map { text in
      guard let key = shard(text[...]) else {
        throw Problem.missing("shard \(text); write shop.orders/0, or its ids")
      }
      return key
    }
  }

  /// `2/16384`, `shop/16384`, `shop.orders` or `shop.sales.orders`. Names may have dots themselves.
  private func table(_ text: Substring) -> TableKey? {
    if let slash = text.lastIndex(of: "/"), let relation = UInt64(text[slash...].dropFirst()),
      let database = UInt32(text[..<slash]).map({ DatabaseID($0) })
        ?? state.database(named: String(text[..<slash]))?.id
    {
      return TableKey(database: database, relation: RelationID(relation))
    }
    for (first, rest) in text.halves {
      guard let database = state.database(named: first)?.id else { continue }
      for (schema, name) in [(TableDescriptor.defaultSchema, rest)] + rest[...].halves {
        if let table = state.table(named: name, in: database, schema: schema) { return table.key }
      }
    }
    return nil
  }

  /// A table, a slash or blank, and `0` or `shard-0`.
  private func shard(_ text: Substring) -> ShardKey? {
    guard let end = text.lastIndex(where: { $0 == "/" || $0 == " " }),
      let number = UInt32(text[end...].dropFirst().trimmingPrefix("shard-"))
    else { return nil }
    return table(text[..<end]).map { ShardKey(table: $0, shard: ShardID(number)) }
  }

  /// A field of a filter, with its present value.
  func input(_ name: String, _ label: String) -> HTML {
    "<label>\(label) <input name=\"\(name)\" value=\"\(target[name] ?? "")\"></label>"
  }

  func link(_ key: TableKey) -> HTML { "<a href=\"/console/table?id=\(key)\">\(name(of: key))</a>" }

  func link(_ key: ShardKey, isShort: Bool = false) -> HTML {
    """
    <a href="/console/shard?id=\(key)">\(isShort ? "" : name(of: key.table) + " ")\(key.shard)</a>
    """
  }
}

extension Substring {
  /// The parts before and after each of its first dots.
  fileprivate var halves: [(String, String)] {
    indices.filter { self[$0] == "." }.prefix(16).map {
      (String(self[..<$0]), String(self[$0...].dropFirst()))
    }
  }
}
