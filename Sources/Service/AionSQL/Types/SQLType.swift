/// The number of a type (`pg_type.oid`).
package typealias TypeID = UInt32

/// A PostgreSQL data type.
package struct SQLType: Hashable, Sendable {
  /// `pg_type.oid`
  package let id: TypeID
  /// `pg_type.typname`
  package let name: String
  /// The name in SQL (`format_type`).
  package let title: String
  /// The length of a value in bytes, or -1 if it varies.
  package let size: Int16
  package let kind: Kind
  /// `pg_type.typarray`, or 0 if the type has no array type.
  let arrayID: TypeID
  /// `pg_type.typelem`
  let elementID: TypeID

  /// How a running query represents values of the type.
  package enum Kind: Hashable, Sendable {
    case bool
    case integer
    /// An OID that prints as the name of its object, such as `regclass`.
    case registered
    case float
    case text
    /// Microseconds since 2000-01-01 00:00 UTC. A date is its midnight.
    case time
    /// Microseconds. Whole days print as days.
    case interval
    /// A parsed or computed interval, which keeps months, days and microseconds apart.
    case span
    case array
    /// A quoted literal or a parameter, before its type is inferred.
    case unknown
  }

  private init(
    _ id: TypeID, _ name: String, _ kind: Kind, size: Int16 = -1, title: String? = nil,
    array: TypeID = 0, element: TypeID = 0
  ) {
    self.id = id
    self.name = name
    self.title = title ?? name
    self.size = size
    self.kind = kind
    arrayID = array
    elementID = element
  }

  package static let bool = SQLType(16, "bool", .bool, size: 1, title: "boolean", array: 1000)
  static let int2 = SQLType(21, "int2", .integer, size: 2, title: "smallint", array: 1005)
  static let int4 = SQLType(23, "int4", .integer, size: 4, title: "integer", array: 1007)
  static let int8 = SQLType(20, "int8", .integer, size: 8, title: "bigint", array: 1016)
  static let oid = SQLType(26, "oid", .integer, size: 4, array: 1028)
  static let xid = SQLType(28, "xid", .integer, size: 4)
  static let float4 = SQLType(700, "float4", .float, size: 4, title: "real")
  static let float8 = SQLType(
    701, "float8", .float, size: 8, title: "double precision", array: 1022)
  /// An integer, or a double where that is exact enough (`Decimal`).
  static let numeric = SQLType(1700, "numeric", .float, array: 1231)
  package static let text = SQLType(25, "text", .text, array: 1009)
  static let name = SQLType(19, "name", .text, size: 64, array: 1003)
  static let varchar = SQLType(
    1043, "varchar", .text, title: "character varying", array: 1015)
  static let bpchar = SQLType(1042, "bpchar", .text, title: "character", array: 1014)
  static let char = SQLType(18, "char", .text, size: 1, title: "\"char\"", array: 1002)
  static let json = SQLType(114, "json", .text, array: 199)
  static let timestamptz = SQLType(
    1184, "timestamptz", .time, size: 8, title: "timestamp with time zone", array: 1185)
  /// In UTC, like all times of a session.
  static let timestamp = SQLType(
    1114, "timestamp", .time, size: 8, title: "timestamp without time zone", array: 1115)
  static let date = SQLType(1082, "date", .time, size: 4, array: 1182)
  static let interval = SQLType(1186, "interval", .interval, size: 16)
  /// Clients see this type as `interval`.
  static let span = SQLType(1186, "interval", .span, size: 16)
  static let void = SQLType(2278, "void", .text, size: 4)
  static let unknown = SQLType(705, "unknown", .unknown, size: -2)
  static let regclass = SQLType(2205, "regclass", .registered, size: 4, array: 2210)
  static let regtype = SQLType(2206, "regtype", .registered, size: 4, array: 2211)
  static let regnamespace = SQLType(4089, "regnamespace", .registered, size: 4, array: 4090)
  static let regproc = SQLType(24, "regproc", .registered, size: 4, array: 1008)
  static let regprocedure = SQLType(2202, "regprocedure", .registered, size: 4, array: 2207)
  /// Vectors have subscripts from 0 and are written without braces.
  static let int2vector = SQLType(22, "int2vector", .array, element: 21)
  static let oidvector = SQLType(30, "oidvector", .array, element: 26)

  /// Includes the vectors, but no other arrays.
  static let scalars = [
    bool, int2, int4, int8, oid, xid, float4, float8, numeric, text, name, varchar, bpchar, char,
    json, timestamptz, timestamp, date, interval, void, unknown, regclass, regtype, regnamespace,
    regproc, regprocedure, int2vector, oidvector,
  ]

  static let arrays = scalars.compactMap(\.array)

  package static let all = scalars + arrays

  var array: SQLType? {
    guard arrayID != 0 else { return nil }
    return SQLType(arrayID, "_\(name)", .array, title: "\(title)[]", element: id)
  }

  var element: SQLType? {
    elementID == 0 ? nil : Self.scalars.first { $0.id == elementID }
  }

  /// Accepts SQL's aliases, such as `integer`.
  static func named(_ name: String) -> SQLType? { byName[name] }

  private static let byName: [String: SQLType] = {
    var types = Dictionary(all.map { ($0.name, $0) }) { first, _ in first }
    // The parser tells `char` from the quoted "char", which is another type.
    for (name, type) in [
      ("boolean", bool), ("smallint", int2), ("integer", int4), ("int", int4), ("bigint", int8),
      ("real", float4), ("double", float8), ("float", float8), ("decimal", numeric),
      ("string", text),
    ] { types[name] = type }
    return types
  }()

  static subscript(id id: TypeID) -> SQLType? { byID[id] }

  private static let byID = Dictionary(all.map { ($0.id, $0) }) { first, _ in first }
}
