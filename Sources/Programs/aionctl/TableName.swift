import AionModel
import AionPlane
import AionRPC
import ArgumentParser

/// A table by its name, `shop.orders` or `shop.sales.orders`, or by its id, `shop/16384`. The
/// database may be given by its id, too. A part with a dot stands in double quotes.
struct TableName: ExpressibleByArgument {
  enum Relation {
    case id(RelationID)
    case named(String, schema: String)
  }

  static let help: ArgumentHelp = "The table: database.name, database.schema.name or database/id."

  let database: DatabaseArgument
  let relation: Relation

  init?(argument: String) {
    if let slash = argument.lastIndex(of: "/"), slash > argument.startIndex,
      let id = UInt64(argument[argument.index(after: slash)...])
    {
      database = DatabaseArgument(argument[..<slash])
      relation = .id(RelationID(id))
      return
    }
    guard let parts = Self.parts(of: argument), 2...3 ~= parts.count, let name = parts.last else {
      return nil
    }
    database = DatabaseArgument(parts[0])
    relation = .named(name, schema: parts.count == 3 ? parts[1] : TableDescriptor.defaultSchema)
  }

  /// Splits at dots outside double quotes. Inside them, two quotes stand for one.
  static func parts(of text: String) -> [String]? {
    var (parts, isQuoted, last) = ([""], false, Unicode.Scalar("."))
    for scalar in text.unicodeScalars {
      defer { last = scalar }
      if scalar == "\"" { isQuoted.toggle() }
      if scalar == ".", !isQuoted {
        parts.append("")
      } else if scalar != "\"" || (isQuoted && last == "\"") {
        parts[parts.count - 1].unicodeScalars.append(scalar)
      }
    }
    return isQuoted || parts.contains("") ? nil : parts
  }

  /// - Throws: If it was given by its id.
  func newName() throws -> (name: String, schema: String) {
    guard case .named(let name, let schema) = relation else {
      throw ValidationError("write the table as database.name or database.schema.name")
    }
    return (name, schema)
  }
}

extension RemoteControlPlane {
  /// An id need not have a table record.
  ///
  /// - Throws: `unknownDatabase`, `Refusals.unknownTable`.
  func key(of table: TableName) async throws(ClusterError) -> TableKey {
    guard case .id(let relation) = table.relation else { return try await record(of: table).key }
    return TableKey(database: try await id(of: table.database), relation: relation)
  }

  /// - Throws: `unknownDatabase`, `Refusals.unknownTable`.
  func record(of table: TableName) async throws(ClusterError) -> TableDescriptor {
    let database = try await id(of: table.database)
    switch table.relation {
    case .id(let relation):
      let key = TableKey(database: database, relation: relation)
      guard let found = try await self.table(key) else { throw await unknown(table, as: "\(key)") }
      return found
    case .named(let name, let schema):
      if let found = try await self.table(named: name, in: database, schema: schema) {
        return found
      }
      throw await unknown(table, as: "\(schema).\(name) of database \(database)".shown)
    }
  }
}
