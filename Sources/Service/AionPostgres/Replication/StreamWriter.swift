import AionModel
import AionSQL

/// Encodes log entries as transactions of a replication stream, one row for each `CopyData`
/// message.
///
///     w   position of the data (8 bytes), end of the log (8), clock (8), data
///     k   position up to which everything was sent (8), clock (8), reply requested (1)
///
/// A client resumes at the position that it confirmed. So all rows of an entry carry the position
/// before the entry, and only the commit carries the position after it.
struct StreamWriter: Sendable {
  var bytes: [UInt8] { message.bytes }
  private(set) var rowCount: UInt64 = 0

  private let plugin: OutputPlugin
  private var message = MessageWriter()
  private var entry = Entry()
  /// The last JSON line is held back, because it may be the end of its transaction.
  private var line: String?
  /// The tables for which a `Relation` message has been sent.
  private var described: Set<TypeID> = []

  private struct Entry {
    var index = LogIndex.zero
    var time = WallTime.epoch
    var now = WallTime.epoch
  }

  init(_ plugin: OutputPlugin) { self.plugin = plugin }

  mutating func removeAll() { message.removeAll() }

  /// The number of rows written since the last call.
  mutating func takeRowCount() -> UInt64 {
    defer { rowCount = 0 }
    return rowCount
  }

  /// - Parameters:
  ///   - time: When the entry was proposed.
  ///   - now: This machine's clock.
  mutating func begin(_ index: LogIndex, proposedAt time: WallTime, now: WallTime) {
    entry = Entry(index: index, time: time, now: now)
    guard plugin == .pgoutput else { return }
    let entry = entry
    data("B") {
      $0.integer(index.rawValue)
      $0.integer(entry.time.microsecondsSince2000)
      // The transaction ID, which clients display.
      $0.integer(UInt32(truncatingIfNeeded: index.rawValue))
    }
  }

  mutating func end() {
    switch plugin {
    case .json: flushLine(isLast: true)
    case .pgoutput:
      let entry = entry
      data("C", at: LogSequenceNumber(after: entry.index)) {
        $0.byte(0)
        $0.integer(entry.index.rawValue)
        $0.integer(LogSequenceNumber(after: entry.index).rawValue)
        $0.integer(entry.time.microsecondsSince2000)
      }
    }
  }

  mutating func write(_ change: RowChange) throws(PostgresError) {
    rowCount += 1
    let table = change.table
    guard plugin == .pgoutput else {
      return try add(change.action.rawValue, table.relation.name) { line throws(PostgresError) in
        let isDelete = change.action == .delete
        line += isDelete ? ",\"key\":" : ",\"row\":"
        line += try Self.object(change.row, of: table, isKey: isDelete)
      }
    }
    describe(table)
    let tuple = try Self.tuple(change.row, of: table, isKey: change.action == .delete)
    let letters: [RowChange.Action: (Character, Character)] = [
      .insert: ("I", "N"), .update: ("U", "N"), .delete: ("D", "K"),
    ]
    let (kind, part) = letters[change.action] ?? ("I", "N")
    data(kind) {
      $0.integer(table.relation.id)
      $0.byte(part.asciiValue ?? 0)
      $0.raw(tuple)
    }
  }

  mutating func truncate(_ tables: [PublishedTable]) throws(PostgresError) {
    guard plugin == .pgoutput else {
      for table in tables { try add("truncate", table.relation.name) { _ in } }
      return
    }
    for table in tables { describe(table) }
    data("T") {
      $0.integer(UInt32(tables.count))
      $0.byte(0)
      for table in tables { $0.integer(table.relation.id) }
    }
  }

  mutating func keepAlive(
    _ position: LogSequenceNumber, now: WallTime, wantsAnswer: Bool = false
  ) {
    message.message("d") {
      $0.byte(UInt8(ascii: "k"))
      $0.integer(position.rawValue)
      $0.integer(now.microsecondsSince2000)
      $0.byte(wantsAnswer ? 1 : 0)
    }
  }

  // MARK: - pgoutput (PostgreSQL's manual, chapter 55.9)

  private mutating func data(
    _ kind: Character, at place: LogSequenceNumber? = nil, _ body: (inout MessageWriter) -> Void
  ) {
    data(at: place) {
      $0.byte(kind.asciiValue ?? 0)
      body(&$0)
    }
  }

  private mutating func data(
    at place: LogSequenceNumber?, _ body: (inout MessageWriter) -> Void
  ) {
    let (place, now) = (place?.rawValue ?? entry.index.rawValue, entry.now)
    message.message("d") {
      $0.byte(UInt8(ascii: "w"))
      $0.integer(place)
      $0.integer(place)
      $0.integer(now.microsecondsSince2000)
      body(&$0)
    }
  }

  /// Sends the `Relation` message once for each stream, before the table's first row.
  private mutating func describe(_ table: PublishedTable) {
    guard described.insert(table.relation.id).inserted else { return }
    data("R") {
      $0.integer(table.relation.id)
      $0.string(table.relation.schema.rawValue)
      $0.string(table.relation.name)
      $0.byte(UInt8(ascii: "d"))
      $0.integer(UInt16(table.columnCount))
      for (place, column) in table.columns.enumerated() {
        $0.byte(place < table.relation.keyLength ? 1 : 0)
        $0.string(column.name)
        $0.integer(column.type.id)
        $0.integer(-1 as Int32)
      }
    }
  }

  private static func tuple(
    _ row: [SQLValue], of table: PublishedTable, isKey: Bool
  ) throws(PostgresError) -> [UInt8] {
    var writer = MessageWriter()
    writer.integer(UInt16(table.columnCount))
    for (place, column) in table.columns.enumerated() {
      let isSent = !isKey || place < table.relation.keyLength
      guard isSent, let text = try column.type.text(of: row[place]) else {
        writer.byte(UInt8(ascii: "n"))
        continue
      }
      writer.byte(UInt8(ascii: "t"))
      writer.value { $0.raw(text.utf8) }
    }
    return writer.bytes
  }

  // MARK: - JSON

  private mutating func add(
    _ action: String, _ table: String, _ rest: (inout String) throws(PostgresError) -> Void
  ) throws(PostgresError) {
    flushLine(isLast: false)
    var line = "{\"index\":\(entry.index)"
    if entry.time != .epoch {
      line += ",\"time\":\"\(Timestamp.text(of: entry.time.microsecondsSince2000))\""
    }
    line += ",\"table\":\"\(table)\",\"action\":\"\(action)\""
    try rest(&line)
    self.line = line + "}"
  }

  private mutating func flushLine(isLast: Bool) {
    guard let line else { return }
    self.line = nil
    data(at: isLast ? LogSequenceNumber(after: entry.index) : nil) { $0.raw(line.utf8) }
  }

  private static func object(
    _ row: [SQLValue], of table: PublishedTable, isKey: Bool
  ) throws(PostgresError) -> String {
    var parts: [String] = []
    for (place, column) in table.columns.enumerated()
    where !isKey || place < table.relation.keyLength {
      let text = try column.type.text(of: row[place])
      let value =
        switch column.type.kind {
        case .bool: text.map { $0 == "t" ? "true" : "false" }
        case .integer, .float: text
        default: text.map(JSONList.quoted)
        }
      parts.append("\"\(column.name)\":\(value ?? "null")")
    }
    return "{\(parts.joined(separator: ","))}"
  }
}
