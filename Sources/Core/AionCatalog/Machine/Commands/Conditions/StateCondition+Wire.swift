// aion.v1.Condition (Docs/schema/aion/v1/command.proto)

import AionModel
import AionWire

extension StateCondition {
  func encode(into writer: inout WireWriter) {
    switch fact {
    case .key(let key, let index):
      writer.message(1) { fields in
        key.encode(into: &fields)
        fields.varint(3, index.rawValue)
      }
    case .prefix(let prefix, let count, let highest):
      writer.message(2) { fields in
        prefix.encode(into: &fields)
        fields.varint(3, highest.rawValue)
        fields.sint(4, Int64(count))
      }
    case .range(let range, let count, let highest):
      writer.message(5) { fields in
        fields.message(1) { range.encode(into: &$0) }
        fields.sint(2, Int64(count))
        if let highest { fields.alwaysVarint(3, highest.rawValue) }
      }
    case .rows(let rows, let count, let highest):
      writer.message(6) { fields in
        fields.message(1) { rows.encode(into: &$0) }
        fields.sint(2, Int64(count))
        if let highest { fields.alwaysVarint(3, highest.rawValue) }
      }
    case .database(let reference, let record):
      writer.message(3) { fields in
        switch reference {
        case .id(let id): fields.varint(1, id.rawValue)
        case .name(let name): fields.alwaysString(2, name)
        }
        if let record { fields.message(3) { record.encode(into: &$0) } }
      }
    case .table(let table, let id):
      writer.message(4) { fields in
        fields.varint(1, table.database.rawValue)
        fields.string(2, table.schema)
        fields.string(3, table.name)
        if let id { fields.alwaysVarint(4, id.rawValue) }
      }
    }
  }

  /// - Throws: `missingField` for a condition of a later release. It must not be skipped.
  init(_ message: MessageFields) throws(WireError) {
    if let fields = try message.message(1) {
      fact = .key(try MetadataKey(fields), index: LogIndex(try fields.number(3)))
    } else if let fields = try message.message(2) {
      fact = .prefix(
        try MetadataKey(fields), count: Int(try fields.signed(4) ?? 0),
        highest: LogIndex(try fields.number(3)))
    } else if let fields = try message.message(3) {
      let id = DatabaseID(try fields.number32(1))
      fact = .database(
        try fields.texts(2).last.map { .name($0) } ?? .id(id), is: try fields.record(3))
    } else if try !message.has(4), let fields = try message.message(5) {
      // Level 5 skips this field beside one that it knows, so it comes last here, too.
      fact = .range(
        try MetadataRange(fields.required(1)), count: Int(try fields.signed(2) ?? 0),
        highest: try fields.has(3) ? LogIndex(try fields.number(3)) : nil)
    } else if try !message.has(4), let fields = try message.message(6) {
      fact = .rows(
        try IndexRange(fields.required(1)), count: Int(try fields.signed(2) ?? 0),
        highest: try fields.has(3) ? LogIndex(try fields.number(3)) : nil)
    } else {
      let fields = try message.required(4)
      let table = TableName(
        try fields.text(3), in: DatabaseID(try fields.number32(1)), schema: try fields.text(2))
      fact = .table(table, is: try fields.has(4) ? RelationID(try fields.number(4)) : nil)
    }
  }
}
