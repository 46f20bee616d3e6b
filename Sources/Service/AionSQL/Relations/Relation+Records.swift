import AionCatalog
import AionMetadata
import AionModel

// The records of feature level 2, as tables. They are in no publication.

extension Relation {
  static let records = [namedTables, ranges, policies, attachments, attributes, metadata, seals]

  /// Not a column of `shards`, whose subscribers would stop at a column that they lack.
  private static let seals = Relation(
    .tables, "sealed_shards",
    [
      Column(name: "database_id", type: .int8), Column(name: "table_id", type: .int8),
      Column(name: "shard", type: .int8),
      Column(name: "sealed_at", type: .int8, summary: "The log index of the seal."),
    ], keyLength: 3, summary: "Shards that have no leader, and wait for a failover.",
    rows: .listed { context in
      context.state.shardChanges().compactMap { record in
        guard let seal = record.seal, context.isVisible(record.key.database) else { return nil }
        return (0..<3).map(record.key.value) + [SQLValue(seal.rawValue)]
      }
    })

  /// Not `tables`: names are unique across schemas, and `information_schema` has that one.
  private static let namedTables = Relation(
    .tables, "named_tables",
    [
      Column(name: "database_id", type: .int8), Column(name: "table_id", type: .int8),
      Column(name: "schema", type: .text), Column(name: "name", type: .text),
      Column(name: "routing", type: .text, summary: "hash, key or modulo."),
      Column(name: "shard_count", type: .int4),
      Column(name: "policy", type: .text, summary: "The table's own policy."),
      Column(
        name: "effective_policy", type: .text,
        summary: "The nearest attached policy; null: the settings hold."),
      Column(name: "leadership", type: .text),
      Column(name: "version", type: .int8, summary: "The log index of its last change."),
      Column(name: "definition", type: .text, summary: "The engine's bytes, escaped."),
    ], keyLength: 2, summary: "Tables that have a name in the catalog.",
    rows: .keyed(
      KeyedRows(keys: [([1], 1), ([2, 3], 1)], count: { $0.tableRecords.count }) {
        state, database, known in
        var run = state.tableRun(in: database, id: known[1])
        if let schema = known[2]?.text, let name = known[3]?.text {
          guard let key = state.table(named: name, in: database, schema: schema)?.key else {
            return AnySequence([])
          }
          run = state.tableRecords.elements(from: key, through: key)
        }
        return AnySequence(
          zip(run.indices, run).lazy.map { rank, table in
            KeyedRows.Row(number: rank) { table.value.record.value($0, in: state) }
          })
      }))

  private static let ranges = Relation(
    .tables, "ranges",
    [
      Column(name: "database_id", type: .int8), Column(name: "table_id", type: .int8),
      Column(name: "shard", type: .int8),
      Column(name: "range_start", type: .text, summary: "The lowest value, in hexadecimal."),
      Column(
        name: "range_end", type: .text,
        summary: "The start of the next range; null for the last one."),
    ], keyLength: 3, summary: "The routing values that each shard owns.",
    rows: .keyed(
      KeyedRows(keys: [([1, 2], 2), ([1], 10)], count: { $0.shardCount }) {
        state, database, known in
        let run = state.tableRun(in: database, id: known[1])
        return AnySequence(
          zip(run.indices, run).lazy.flatMap { rank, table in
            table.value.record.rangeRows(of: known[2], rank: rank)
          })
      }))

  private static let policies = Relation(
    .tables, "policies",
    [
      Column(name: "name", type: .text), Column(name: "voters", type: .int4),
      Column(name: "required_attributes", type: texts, summary: "A voter's node has all of these."),
      Column(
        name: "spread_attributes", type: texts, summary: "Keys in which voters should differ."),
      Column(name: "lease_preferences", type: texts, summary: "Where leaders should be."),
    ], keyLength: 1, summary: "Stored rules for placing replicas.",
    rows: .listed { context in
      context.state.policies().map {
        [
          SQLValue($0.name), SQLValue($0.voters), list($0.requiredAttributes),
          list($0.spreadAttributes), list($0.leasePreferences),
        ]
      }
    })

  private static let attachments = Relation(
    .tables, "policy_attachments",
    [
      Column(name: "database_id", type: .int8, summary: "0: the cluster."),
      Column(name: "policy", type: .text),
    ], keyLength: 1, summary: "The policies of the cluster and of databases.",
    rows: .listed { context in
      context.state.policyAttachments.elements
        .filter { $0.key.isCluster || context.isVisible($0.key) }
        .map { [SQLValue($0.key.rawValue), SQLValue($0.value.record.policy)] }
    })

  private static let attributes = Relation(
    .tables, "node_attributes",
    [
      Column(name: "node", type: .text), Column(name: "key", type: .text),
      Column(name: "value", type: .text),
    ], keyLength: 2, summary: "Stored attributes of nodes, such as their zones.",
    rows: .listed { context in
      context.state.nodeAttributeRecords.elements.flatMap { node, stored in
        stored.record.attributes.map { [SQLValue.text(node.name), .text($0.key), .text($0.value)] }
      }
    })

  private static let metadata = Relation(
    .tables, "metadata",
    [
      Column(name: "database_id", type: .int8, summary: "0: the cluster."),
      Column(name: "key", type: .text), Column(name: "value", type: .text),
      Column(name: "log_index", type: .int8, summary: "The entry that changed it last."),
      Column(name: "value_text", type: .text, summary: "Without escapes; null if it is no text."),
    ], keyLength: 2, summary: "The engine's own keys and values, as escaped bytes.",
    rows: .keyed(
      KeyedRows(keys: [([1], 1)], count: { $0.metadataRecords.count }) { state, database, known in
        var run = MetadataRecord.run(in: database, of: state)
        if let text = known[1]?.text {
          let key = MetadataKey(database: database, bytes: [UInt8](escaped: text) ?? [])
          run = state.metadataRecords.elements(from: key, through: key)
        }
        return AnySequence(
          zip(run.indices, run).lazy.map { rank, stored in
            KeyedRows.Row(number: rank, value: stored.value.record.entry.value(ofColumn:))
          })
      }))

  private static let texts = SQLType.text.array ?? .text

  private static func list(_ items: [some CustomStringConvertible]) -> SQLValue {
    .text(JSONList.text(of: items.map { .text($0.description) }))
  }
}

extension ClusterSnapshot {
  /// The tables of a database; only one of them if `id` is an integer.
  fileprivate func tableRun(
    in database: DatabaseID, id: SQLValue?
  ) -> RecordTree<TableKey, TableDescriptor>.Elements {
    guard case .integer(let number)? = id else {
      return TableDescriptor.run(in: database, of: self)
    }
    // IDs from 2^63 on are negative in SQL.
    let key = TableKey(database: database, relation: RelationID(UInt64(bitPattern: number)))
    return tableRecords.elements(from: key, through: key)
  }
}

extension TableDescriptor {
  /// A column of `named_tables`.
  fileprivate func value(_ column: Int, in state: ClusterSnapshot) -> SQLValue {
    switch column {
    case 0, 1: ShardKey(table: key, shard: 0).value(column)
    case 2: .text(schema)
    case 3: .text(name)
    case 4: .text(routing.description)
    case 5: SQLValue(state.run(of: key).count)
    case 6: SQLValue(policy)
    case 7: SQLValue(state.policy(of: .table(key))?.name)
    case 8: .text(leadership.description)
    case 9: SQLValue(version.rawValue)
    default: .text(definition.escaped)
    }
  }

  /// Its rows of `ranges`; only one of them if `shard` is an integer.
  fileprivate func rangeRows(
    of shard: SQLValue?, rank: Int
  ) -> LazyMapSequence<Range<Int>, KeyedRows.Row> {
    var places = 0..<ranges.count
    if case .integer(let number)? = shard {
      let place = places.first { ranges.shard(at: $0).rawValue == number }
      places = place.map { $0..<$0 + 1 } ?? 0..<0
    }
    return places.lazy.map { place in
      KeyedRows.Row(number: rank << 32 | place) { column in
        switch column {
        case 0...2: ShardKey(table: key, shard: ranges.shard(at: place)).value(column)
        case 3: .text(ranges[place].start.hexadecimal)
        default: SQLValue(ranges[place].end?.hexadecimal)
        }
      }
    }
  }
}

extension MetadataRecord.Entry {
  fileprivate func value(ofColumn column: Int) -> SQLValue {
    switch column {
    case 0: SQLValue(database.rawValue)
    case 1: .text(key.escaped)
    case 2: .text(value.escaped)
    case 3: SQLValue(index.rawValue)
    default: SQLValue(value.plainText)
    }
  }
}
