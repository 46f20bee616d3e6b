import AionModel
import AionPlane
import AionRPC
import NIOHTTP1

extension Route {
  static let indexes: [Route] = [
    Route(.GET, "/indexes", "listIndexes", "List the indexes.", answer: .indexes) { fields in
      let prefix = try fields.take("prefix", .bytes, "Only indexes whose prefix begins with it.")
      let freshness = try fields.freshness()
      return { call in
        let state = try await call.state(freshness)
        return Found(record: IndexesQuery(under: prefix ?? []).answer(from: state), state: state)
      }
    }.openToKeys(checking: checkRange),
    list(
      "/index-rows", "IndexRows", .bytes, .entry, noun: "entries in the order of an index",
      weight: { $0.value.count }, scan: scanOfRows
    ).openToKeys(checking: checkRange),
  ]

  @Sendable private static func scanOfRows(_ fields: Fields) throws -> Scan<[UInt8], MetadataEntry>
  {
    let (prefix, names) = try fields.indexedFields()
    let bounds = try [
      ("equal", "The values of the first fields in JSON, with commas between them."),
      ("from", "The lowest value of the next field, in JSON."),
      ("before", "Only rows whose next field is below this JSON value."),
    ].map { try fields.take($0, .text, $1).map { Array($0.utf8) } }
    let isReversed = try fields.take("reversed", .flag, "Begin with the highest row.") == true
    // The description of the route has no valid definition, and must get to the other fields.
    let all = Result {
      try IndexDefinition(prefix: prefix, by: names).entries(
        equalTo: bounds[0] ?? [], from: bounds[1], before: bounds[2])
    }
    @Sendable func rows(behind last: [UInt8]?) throws -> IndexRange {
      var rows = try all.get()
      rows.positions = isReversed ? rows.positions.before(last) : rows.positions.after(last)
      return rows
    }
    return Scan(
      candidates: { try rows(behind: $1).rows(of: $0, isReversed: isReversed) },
      rest: { try rows(behind: $1 ?? $0) },
      keys: { _ in .span(.prefix(MetadataKey(database: .cluster, bytes: prefix))) })
  }
}

extension Write {
  static let indexes: [Write] = [
    Write(
      "buildIndex", .POST, "/indexes",
      "Begin an index, or add further keys to it. Repeat it until hasChanges is false.",
      draft: { try $0.changeOfIndex(Command.buildIndex) }),
    Write(
      "dropIndex", .DELETE, "/indexes", "Remove an index, and leave its keys.",
      draft: { try $0.changeOfIndex(Command.dropIndex) }),
  ]
}

extension Fields {
  fileprivate func indexedFields() throws -> (prefix: [UInt8], names: String) {
    (
      try need("prefix", .bytes, "That of the index."),
      try need("by", .text, "Its fields, such as state,runAt:date,owner:uuid:optional.")
    )
  }

  fileprivate func changeOfIndex(
    _ command: @escaping @Sendable (IndexDefinition) -> Command
  ) throws -> Write.Draft {
    let (prefix, names) = try indexedFields()
    let isUnique = try take("unique", .flag, "No two keys may have the same fields.") == true
    return {
      $1.append(command(try IndexDefinition(prefix: prefix, by: names, isUnique: isUnique)))
    }
  }
}

extension Form<IndexRecord> {
  fileprivate static let index = shape("Index") {
    Property("prefix", .bytes) { $0.definition.prefix.bytes }
    Property("by", .text) { $0.definition.fieldList }
    Property("unique", .flag) { $0.definition.isUnique }
    Property("isBuilt", .flag, "Until then, it cannot be read.") { $0.isBuilt }
  }
}

extension Form<Found<[IndexRecord]>> {
  fileprivate static let indexes = shape("Indexes") {
    Property("items", .list(of: .index)) { $0.record }
    Property("index", .id, "The log index of the state.") { $0.state.applied }
  }
}
