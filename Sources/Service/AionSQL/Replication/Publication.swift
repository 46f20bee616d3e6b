/// A named set of tables that clients subscribe to (`CREATE SUBSCRIPTION … PUBLICATION catalog`).
package enum Publication: String, CaseIterable, Hashable, Sendable {
  /// Databases, roles, nodes, shards and replicas.
  case catalog
  /// The applied commands.
  case changes

  /// `pg_publication.oid`, below the OIDs of the tables.
  var id: TypeID { self == .catalog ? 16_300 : 16_301 }

  var tables: [PublishedTable] { self == .catalog ? PublishedTable.catalog : [.changes] }
}

/// A table as subscribers receive it: the leading columns, which depend only on their own record.
package struct PublishedTable: Sendable {
  package let relation: Relation
  package let columnCount: Int

  private init(_ name: String, columns: Int? = nil) {
    guard let relation = Relation.named(name, in: Relation.Schema.tables.rawValue) else {
      preconditionFailure("there is no table \(name)")
    }
    self.relation = relation
    columnCount = columns ?? relation.columns.count
  }

  package var columns: ArraySlice<Relation.Column> { relation.columns.prefix(columnCount) }
  /// The 1-based column numbers, as an array.
  var columnNumbers: SQLValue {
    SQLValue(JSONList.text(of: (1...columnCount).map { .integer(Int64($0)) }))
  }

  static let databases = PublishedTable("databases")
  static let roles = PublishedTable("roles")
  /// Omits the replica counts, which would change with every change of a shard.
  static let nodes = PublishedTable("nodes", columns: 6)
  static let shards = PublishedTable("shards")
  static let replicas = PublishedTable("replicas")
  static let changes = PublishedTable("changes")

  package static let catalog = [databases, roles, nodes, shards, replicas]
}

// MARK: - Catalogs that subscribers query

extension Relation {
  static let publications: [Relation] = [
    Relation(
      .catalog, "pg_publication",
      """
      oid oid, pubname name, pubowner oid, puballtables bool, pubinsert bool, pubupdate bool, \
      pubdelete bool, pubtruncate bool, pubviaroot bool
      """
    ) { _ in
      let (yes, no) = (SQLValue(true), SQLValue(false))
      return Publication.allCases.map {
        [
          SQLValue($0.id), SQLValue($0.rawValue), SQLValue(RoleNumbers.system.id), no, yes, yes,
          yes, yes, no,
        ]
      }
    },
    Relation(
      .catalog, "pg_publication_rel",
      "oid oid, prpubid oid, prrelid oid, prqual text, prattrs int2vector"
    ) { _ in
      published { publication, table in
        let isWhole = table.columnCount == table.relation.columns.count
        return [
          SQLValue(table.relation.id - 80), SQLValue(publication.id), SQLValue(table.relation.id),
          .null, isWhole ? .null : table.columnNumbers,
        ]
      }
    },
    Relation(
      .catalog, "pg_publication_tables",
      "pubname name, schemaname name, tablename name, attnames _name, rowfilter text"
    ) { _ in
      published { publication, table in
        [
          SQLValue(publication.rawValue), SQLValue(table.relation.schema.rawValue),
          SQLValue(table.relation.name),
          SQLValue(JSONList.text(of: table.columns.map { SQLValue($0.name) })), .null,
        ]
      }
    },
  ]

  /// Functions that return rows of several columns. The leading columns are the arguments.
  static let functions: [Relation] = [
    Relation(
      .catalog, "pg_get_publication_tables",
      "pubname name, relid oid, attrs int2vector, qual text"
    ) { _ in
      published { publication, table in
        [
          SQLValue(publication.rawValue), SQLValue(table.relation.id), table.columnNumbers, .null,
        ]
      }
    }
  ].enumerated().map { place, function in
    var numbered = function
    numbered.id = 1 + TypeID(place)
    return numbered
  }

  private static func published(
    _ row: (Publication, PublishedTable) -> [SQLValue]
  ) -> [[SQLValue]] {
    Publication.allCases.flatMap { publication in publication.tables.map { row(publication, $0) } }
  }
}
