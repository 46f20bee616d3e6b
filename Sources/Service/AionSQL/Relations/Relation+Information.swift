// The parts of the SQL standard's information schema that clients query.

extension Relation {
  static let information: [Relation] = [
    Relation(
      .information, "schemata", "catalog_name name, schema_name name, schema_owner name"
    ) { _ in
      Schema.allCases.map {
        [
          SQLValue(Relation.database), SQLValue($0.rawValue),
          SQLValue(RoleNumbers.system.name),
        ]
      }
    },
    Relation(
      .information, "tables",
      """
      table_catalog name, table_schema name, table_name name, table_type text, \
      is_insertable_into text
      """
    ) { _ in
      all.map {
        [
          SQLValue(Relation.database), SQLValue($0.schema.rawValue), SQLValue($0.name),
          SQLValue($0.schema == .information ? "VIEW" : "BASE TABLE"), SQLValue("NO"),
        ]
      }
    },
    Relation(
      .information, "columns",
      """
      table_catalog name, table_schema name, table_name name, column_name name, \
      ordinal_position int4, column_default text, is_nullable text, data_type text, \
      character_maximum_length int4, numeric_precision int4, numeric_scale int4, \
      datetime_precision int4, udt_catalog name, udt_schema name, udt_name name, is_identity text, \
      is_generated text, is_updatable text
      """
    ) { _ in
      all.flatMap { relation in
        relation.columns.enumerated().map { place, column -> [SQLValue] in
          [
            SQLValue(Relation.database), SQLValue(relation.schema.rawValue),
            SQLValue(relation.name), SQLValue(column.name), SQLValue(place + 1), .null,
            SQLValue(place < relation.keyLength ? "NO" : "YES"),
            SQLValue(column.type.kind == .array ? "ARRAY" : column.type.title), .null, .null, .null,
            .null, SQLValue(Relation.database), SQLValue(Schema.catalog.rawValue),
            SQLValue(column.type.name), SQLValue("NO"), SQLValue("NEVER"), SQLValue("NO"),
          ]
        }
      }
    },
  ]
}
