// The catalogs that describe the relations themselves.

extension Relation {
  static let classes: [Relation] = [
    Relation(
      .catalog, "pg_class",
      """
      oid oid, relname name, relnamespace oid, reltype oid, reloftype oid, relowner oid, \
      relam oid, relfilenode oid, reltablespace oid, relpages int4, reltuples float4, \
      relallvisible int4, reltoastrelid oid, relhasindex bool, relisshared bool, \
      relpersistence char, relkind char, \
      relnatts int2, relchecks int2, relhasrules bool, relhastriggers bool, relhassubclass bool, \
      relrowsecurity bool, relforcerowsecurity bool, relispopulated bool, relreplident char, \
      relispartition bool, relrewrite oid, relfrozenxid xid, relminmxid xid, relacl _text, \
      reloptions _text, relpartbound text
      """
    ) { _ in
      all.flatMap { relation in
        [relation.classRow(isKey: false)]
          + (relation.keyLength > 0 ? [relation.classRow(isKey: true)] : [])
      }
    },
    Relation(
      .catalog, "pg_attribute",
      """
      attrelid oid, attname name, atttypid oid, attstattarget int4, attlen int2, attnum int2, \
      attndims int4, attcacheoff int4, atttypmod int4, attbyval bool, attalign char, \
      attstorage char, attcompression char, attnotnull bool, atthasdef bool, atthasmissing bool, \
      attidentity char, attgenerated char, attisdropped bool, attislocal bool, attinhcount int4, \
      attcollation oid, attacl _text, attoptions _text, attfdwoptions _text, attmissingval text
      """
    ) { _ in
      all.flatMap { relation in
        relation.columns.enumerated().map { relation.attributeRow($1, $0, of: relation.id) }
          + relation.columns.prefix(relation.keyLength).enumerated().map {
            relation.attributeRow($1, $0, of: relation.keyID)
          }
      }
    },
    Relation(
      .catalog, "pg_index",
      """
      indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2, indisunique bool, \
      indnullsnotdistinct bool, indisprimary bool, indisexclusion bool, indimmediate bool, \
      indisclustered bool, indisvalid bool, indcheckxmin bool, indisready bool, indislive bool, \
      indisreplident bool, indkey int2vector, indcollation oidvector, indclass oidvector, \
      indoption int2vector, indexprs text, indpred text
      """
    ) { _ in
      all.filter { $0.keyLength > 0 }.map { relation in
        let (yes, no) = (SQLValue(true), SQLValue(false))
        let count = SQLValue(relation.keyLength)
        let zeros = SQLValue(JSONList.text(of: relation.keyPlaces.map { _ in .integer(0) }))
        return [
          SQLValue(relation.keyID), SQLValue(relation.id), count, count, yes, no, yes, no, yes, no,
          yes, no, yes, yes, no, SQLValue(JSONList.text(of: relation.keyPlaces)), zeros, zeros,
          zeros,
          .null, .null,
        ]
      }
    },
    Relation(
      .catalog, "pg_constraint",
      """
      oid oid, conname name, connamespace oid, contype char, condeferrable bool, condeferred bool, \
      convalidated bool, conrelid oid, contypid oid, conindid oid, conparentid oid, confrelid oid, \
      confupdtype char, confdeltype char, confmatchtype char, conislocal bool, coninhcount int4, \
      connoinherit bool, conkey _int2, confkey _int2, conbin text
      """
    ) { _ in
      all.filter { $0.keyLength > 0 }.map { relation in
        let (yes, no, none) = (SQLValue(true), SQLValue(false), SQLValue.integer(0))
        return [
          // A constraint and its index can share an OID, because they are in different catalogs.
          SQLValue(relation.keyID), SQLValue(relation.keyName), SQLValue(relation.schema.id),
          SQLValue("p"), no, no, yes, SQLValue(relation.id), none, SQLValue(relation.keyID), none,
          none, SQLValue(" "), SQLValue(" "), SQLValue(" "), yes, none, yes,
          SQLValue(JSONList.text(of: relation.keyPlaces)), .null, .null,
        ]
      }
    },
    Relation(
      .catalog, "pg_type",
      """
      oid oid, typname name, typnamespace oid, typowner oid, typlen int2, typbyval bool, \
      typtype char, typcategory char, typispreferred bool, typisdefined bool, typdelim char, \
      typrelid oid, typelem oid, typarray oid, typalign char, typstorage char, typnotnull bool, \
      typbasetype oid, typtypmod int4, typndims int4, typcollation oid, typdefault text, \
      typinput regproc, typoutput regproc, typreceive regproc, typsend regproc, typmodin regproc, \
      typmodout regproc, typanalyze regproc, typsubscript regproc, typdefaultbin text, typacl _text
      """
    ) { _ in SQLType.all.map(\.row) },
    Relation(
      .catalog, "pg_description", "objoid oid, classoid oid, objsubid int4, description text"
    ) { _ in
      let classes = SQLValue(named("pg_class", in: nil)?.id ?? 0)
      return all.flatMap { relation in
        relation.summaries.map { [SQLValue(relation.id), classes, SQLValue($0), SQLValue($1)] }
      }
    },
    Relation(
      .catalog, "pg_tables",
      """
      schemaname name, tablename name, tableowner name, tablespace name, hasindexes bool, \
      hasrules bool, hastriggers bool, rowsecurity bool
      """
    ) { _ in
      let no = SQLValue(false)
      return all.filter { $0.schema != .information }.map {
        [
          SQLValue($0.schema.rawValue), SQLValue($0.name), SQLValue(RoleNumbers.system.name), .null,
          SQLValue($0.keyLength > 0), no, no, no,
        ]
      }
    },
    Relation(
      .catalog, "pg_indexes",
      "schemaname name, tablename name, indexname name, tablespace name, indexdef text"
    ) { _ in
      all.filter { $0.keyLength > 0 }.map {
        [
          SQLValue($0.schema.rawValue), SQLValue($0.name), SQLValue($0.keyName), .null,
          SQLValue($0.keyDefinition),
        ]
      }
    },
  ]

  /// The descriptions of the relation (column 0) and of its columns.
  var summaries: [(column: Int, text: String)] {
    (summary.map { [(0, $0)] } ?? [])
      + columns.enumerated().compactMap { place, column in
        column.summary.map { (place + 1, $0) }
      }
  }

  private var keyPlaces: [SQLValue] { (0..<keyLength).map { .integer(Int64($0 + 1)) } }

  var keyColumns: String { columns.prefix(keyLength).map(\.name).joined(separator: ", ") }

  var keyDefinition: String { keyDefinition(on: "\(schema.rawValue).\(name)") }

  /// - Parameter table: The relation's name, with or without its schema.
  func keyDefinition(on table: String) -> String {
    "CREATE UNIQUE INDEX \(keyName) ON \(table) USING btree (\(keyColumns))"
  }

  private func classRow(isKey: Bool) -> [SQLValue] {
    let (yes, no, none) = (SQLValue(true), SQLValue(false), SQLValue.integer(0))
    let kind = isKey ? "i" : schema == .information ? "v" : "r"
    return [
      SQLValue(isKey ? keyID : id), SQLValue(isKey ? keyName : name), SQLValue(schema.id), none,
      none,
      SQLValue(RoleNumbers.system.id), .integer(isKey ? 403 : 2), none, none, none, .real(-1), none,
      none, SQLValue(!isKey && keyLength > 0), no, SQLValue("p"), SQLValue(kind),
      SQLValue(isKey ? keyLength : columns.count), none, no, no, no, no, no, yes,
      SQLValue(isKey ? "n" : "d"), no, none, none, none, .null, .null, .null,
    ]
  }

  private func attributeRow(_ column: Column, _ place: Int, of relation: TypeID) -> [SQLValue] {
    let (yes, no, none) = (SQLValue(true), SQLValue(false), SQLValue.integer(0))
    let type = column.type
    let isShort = type.size > 0 && type.size <= 8
    return [
      SQLValue(relation), SQLValue(column.name), SQLValue(type.id), .integer(-1),
      SQLValue(type.size),
      SQLValue(place + 1), SQLValue(type.kind == .array ? 1 : 0), .integer(-1), .integer(-1),
      SQLValue(isShort), SQLValue("i"), SQLValue(isShort ? "p" : "x"), SQLValue(""),
      SQLValue(place < keyLength), no, no, SQLValue(""), SQLValue(""), no, yes, none,
      SQLValue(type.collation), .null, .null, .null, .null,
    ]
  }
}

extension SQLType {
  /// Text types have the collation `default`.
  fileprivate var collation: TypeID { kind == .text && self != .char && self != .json ? 100 : 0 }

  fileprivate var row: [SQLValue] {
    let category =
      switch kind {
      case .bool: "B"
      case .integer, .float, .registered: "N"
      case .text: "S"
      case .time: "D"
      case .interval, .span: "T"
      case .array: "A"
      case .unknown: "X"
      }
    let isShort = size > 0 && size <= 8
    return [
      SQLValue(id), SQLValue(name), SQLValue(Relation.Schema.catalog.id),
      SQLValue(RoleNumbers.system.id), SQLValue(size), SQLValue(isShort),
      SQLValue(self == .void || self == .unknown ? "p" : "b"), SQLValue(category), SQLValue(false),
      SQLValue(true), SQLValue(","), .integer(0), SQLValue(elementID), SQLValue(arrayID),
      SQLValue("i"), SQLValue(isShort ? "p" : "x"), SQLValue(false), .integer(0), .integer(-1),
      .integer(0), SQLValue(collation), .null,
    ] + TypeFunctions.numbers(of: self).map { SQLValue($0) } + [.null, .null]
  }
}
