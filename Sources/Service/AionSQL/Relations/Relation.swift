/// A readable table: its name, its columns and the source of its rows.
package struct Relation: Sendable {
  package enum Schema: String, CaseIterable {
    case tables = "public"
    case catalog = "pg_catalog"
    case information = "information_schema"

    /// `pg_namespace.oid`
    var id: TypeID {
      switch self {
      case .catalog: 11
      case .tables: 2_200
      case .information: 13_000
      }
    }
  }

  package struct Column: Sendable {
    package var name: String
    package var type: SQLType
    var summary: String?
  }

  enum Rows: Sendable {
    /// Few enough rows to compute at once. Values are in column order.
    case listed(@Sendable (ReadContext) -> [[SQLValue]])
    /// One row for each shard or replica, read incrementally.
    case shards
    case replicas
    case keyed(KeyedRows)
  }

  package var schema: Schema
  package var name: String
  /// `pg_class.oid`. The primary key's index has the next OID.
  package var id: TypeID = 0
  var columns: [Column]
  /// The number of leading columns that form the primary key, or 0 if there is none.
  package var keyLength = 0
  var summary: String?
  var rows: Rows

  /// - Parameter columns: `name type, …`, as in `CREATE TABLE`.
  init(
    _ schema: Schema, _ name: String, _ columns: String,
    rows: @escaping @Sendable (ReadContext) -> [[SQLValue]] = { _ in [] }
  ) {
    self.init(schema, name, Self.columns(columns), rows: .listed(rows))
  }

  init(
    _ schema: Schema, _ name: String, _ columns: [Column], keyLength: Int = 0,
    summary: String? = nil, rows: Rows
  ) {
    self.schema = schema
    self.name = name
    self.columns = columns
    self.keyLength = keyLength
    self.summary = summary
    self.rows = rows
  }

  private static func columns(_ text: String) -> [Column] {
    text.split(separator: ",").map { column in
      let words = column.split { $0.isWhitespace }
      guard words.count == 2, let type = SQLType.named(String(words[1])) else {
        preconditionFailure("\(column) is no column")
      }
      return Column(name: String(words[0]), type: type)
    }
  }

  var keyName: String { "\(name)_pkey" }
  var keyID: TypeID { id + 1 }

  /// The name of its virtual table in SQLite.
  var moduleName: String { "\(schema.rawValue).\(name)" }
}

extension Relation {
  /// The name of the only database that clients connect to.
  package static let database = "aion"

  /// In OID order. The OIDs begin where PostgreSQL's OIDs for user objects begin. New relations
  /// go to the end, so that the others keep their OIDs.
  static let all: [Relation] = (tables + catalog + information + records).enumerated().map {
    place, relation in
    var numbered = relation
    numbered.id = 16_384 + 2 * TypeID(place)
    return numbered
  }

  private static let places = Dictionary(
    uniqueKeysWithValues: all.enumerated().map { ($1.moduleName, $0) })

  static func named(_ name: String, in schema: String?) -> Relation? {
    let schemas = schema.map { [$0] } ?? Schema.allCases.map(\.rawValue)
    return schemas.lazy.compactMap { places["\($0).\(name)"] }.first.map { all[$0] }
  }

  static func numbered(_ id: TypeID) -> Relation? {
    guard id >= 16_384, id % 2 == 0 else { return nil }
    let place = Int(id - 16_384) / 2
    return place < all.count ? all[place] : nil
  }
}

/// Converts between names and OIDs, for `regclass` and the other OID alias types.
enum Registry {
  static func number(of text: String, as type: SQLType) throws(PostgresError) -> Int64 {
    if let number = UInt32(text) { return Int64(number) }
    if text == "-" { return 0 }
    let parts = text.split(separator: ".").map { part in
      part.hasPrefix("\"") ? String(part.dropFirst().dropLast()) : part.lowercased()
    }
    guard let name = parts.last, parts.count <= 2 else { throw type.invalid(text) }
    let schema = parts.count == 2 ? parts[0] : nil
    switch type {
    case .regclass:
      if let relation = Relation.named(name, in: schema) { return Int64(relation.id) }
      if let relation = Relation.all.first(where: { $0.keyLength > 0 && $0.keyName == name }) {
        return Int64(relation.keyID)
      }
      throw PostgresError(.undefinedTable, "relation \"\(text)\" does not exist")
    case .regproc, .regprocedure: return Int64(try TypeFunctions.number(of: name, as: type))
    case .regnamespace:
      if let schema = Relation.Schema(rawValue: name) { return Int64(schema.id) }
      throw PostgresError("3F000", "schema \"\(name)\" does not exist")
    default:
      let isArray = name.hasSuffix("[]")
      let type = SQLType.named(isArray ? String(name.dropLast(2)) : name)
      if let found = isArray ? type?.array : type { return Int64(found.id) }
      throw PostgresError(.undefinedObject, "type \"\(text)\" does not exist")
    }
  }

  /// - Parameter schemas: Tables in these schemas are written without a prefix.
  static func name(of number: Int64, as type: SQLType, in schemas: [Relation.Schema]) -> String {
    guard number != 0 else { return "-" }
    let id = TypeID(truncatingIfNeeded: number)
    let name: String? =
      switch type {
      case .regclass: relationName(id, in: schemas)
      case .regproc, .regprocedure: TypeFunctions.name(of: id, as: type)
      case .regnamespace: Relation.Schema.allCases.first { $0.id == id }?.rawValue
      default: SQLType[id: id]?.title
      }
    return name ?? "\(number)"
  }

  private static func relationName(_ id: TypeID, in schemas: [Relation.Schema]) -> String? {
    guard let relation = Relation.numbered(id & ~1) else { return nil }
    let name = id % 2 == 0 ? relation.name : relation.keyName
    return schemas.contains(relation.schema) ? name : "\(relation.schema.rawValue).\(name)"
  }
}
