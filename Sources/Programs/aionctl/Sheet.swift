import AionCatalog
import AionMetadata
import AionModel
import AionOutput
import AionText

/// Rows with named columns. Printed as a table for people, or as JSON objects for programs.
struct Sheet {
  enum Cell: ExpressibleByStringLiteral {
    case none
    case text(String)
    case number(UInt64)
    /// In a suitable unit in tables, and in bytes in JSON.
    case size(ByteCount)
    case flag(Bool)
    case list([String])
    /// For JSON only.
    case object([(String, Cell)])
    /// For JSON only, as it is.
    case verbatim(JSONValue)
    /// JSON leaves its member out.
    case absent

    init(stringLiteral value: String) { self = .text(value) }
    init(_ size: ByteCount?) { self = size.map { .size($0) } ?? .none }
    init(_ value: (some CustomStringConvertible)?) { self = value.map { .text("\($0)") } ?? .none }
  }

  private(set) var columns: [String]
  private(set) var rows: [[Cell]]
  /// The columns that first give way in a narrow terminal.
  var minorColumns: [String] = []

  init(_ columns: String...) { self.init(columns: columns, rows: []) }
  init(columns: [String], rows: [[Cell]]) { (self.columns, self.rows) = (columns, rows) }

  mutating func add(_ row: Cell...) {
    precondition(row.count == columns.count, "\(row.count) cells under \(columns)")
    rows.append(row)
  }

  /// Nil for each cell that is no text; none if there is no such column.
  func texts(in column: String) -> [String?] {
    guard let place = columns.firstIndex(of: column) else { return [] }
    return rows.map { if case .text(let text) = $0[place] { text } else { nil } }
  }

  mutating func rewrite(column: String, by change: (String) -> String) {
    guard let place = columns.firstIndex(of: column) else { return }
    for case (let row, let text?) in texts(in: column).enumerated() {
      rows[row][place] = .text(change(text))
    }
  }

  /// Adds a column, with a cell for each row.
  mutating func add(column: String, _ cells: [Cell]) {
    precondition(cells.count == rows.count, "\(cells.count) cells beside \(rows.count) rows")
    columns.append(column)
    for (row, cell) in cells.enumerated() { rows[row].append(cell) }
  }
}

extension Sheet {
  /// For JSON: the bytes of each row without escapes, under one of two names.
  mutating func add(plain values: [[UInt8]], text: String, base64: String) {
    add(column: text, values.map { $0.plainText.map { .text($0) } ?? .absent })
    add(column: base64, values.map { $0.unlessText.map { .text(Base64.encode($0)) } ?? .absent })
  }

  /// For JSON: the expiry of each entry that has one.
  mutating func add(expiriesOf entries: [MetadataEntry]) {
    add(column: "expiry", entries.map { $0.expiry.map { .verbatim($0.json) } ?? .absent })
  }
}

// MARK: - For people

extension Sheet {
  private static let advisingColumns: Set = [
    "advice", "condition", "finding", "obstacle", "problem", "problems",
  ]

  /// A table with aligned columns. Numbers are aligned to the right.
  var table: String {
    textTable(atLeast: nil)
      .text(within: StandardOutput.width, minor: minorColumns.compactMap(columns.firstIndex))
  }

  /// A part of a table that is printed while it grows.
  ///
  /// - Parameter least: The minimum width of each column.
  func table(atLeast least: [Int]?, hasHeader: Bool) -> String {
    textTable(atLeast: least).text(hasHeader: hasHeader)
  }

  private func textTable(atLeast least: [Int]?) -> TextTable {
    let header = columns.indices.map { column -> (String, TextTable.Alignment) in
      // Unknown values do not matter for the alignment.
      let known = rows.lazy.map { $0[column] }.filter { !$0.isNone }
      let isNumber = !known.isEmpty && known.allSatisfy(\.isNumber)
      // JSON keeps the released word for a member.
      let heading = columns[column] == "replica" ? "member" : columns[column]
      return (heading.uppercased(), isNumber ? .right : .left)
    }
    var table = TextTable(header, widths: least)
    let advises = columns.map(Self.advisingColumns.contains)
    for row in rows {
      table.add(zip(row, advises).map { $1 ? Message.connected($0.shown) : $0.shown })
    }
    return table
  }
}

extension Sheet.Cell {
  fileprivate var shown: String {
    switch self {
    case .none, .object, .verbatim, .absent: "-"
    case .text(let text): text.isEmpty ? "\"\"" : text
    case .number(let number): String(number)
    case .size(let size): size.description
    case .flag(let flag): flag ? "yes" : "no"
    case .list(let list): list.isEmpty ? "-" : list.joined(separator: " ")
    }
  }

  fileprivate var isNone: Bool { if case .none = self { true } else { false } }

  /// Numbers are aligned to the right.
  fileprivate var isNumber: Bool {
    switch self {
    case .number, .size: true
    case .none, .text, .flag, .list, .object, .verbatim, .absent: false
    }
  }
}

// MARK: - For programs

extension Sheet {
  /// The names that `aionlog`, `/status` and the HTTP interface have for columns.
  private static let commonNames = [
    "connections": "allowsConnections", "created": "createdAt", "createdb": "canCreateDatabase",
    "createrole": "canCreateRole", "decided": "decidedAt", "disk": "usedSpace",
    "draining": "isDraining",
    "endpoint": "rpcEndpoint", "expires": "validUntil", "free": "freeSpace", "left": "replicasLeft",
    "limit": "connectionLimit", "live": "isLive", "login": "canLogin", "matched": "match",
    "password": "hasPassword", "prefer": "leasePreferences", "require": "requiredAttributes",
    "sealed": "isSealed", "spread": "spreadAttributes", "superuser": "isSuperuser",
    "ttl": "timeToLive",
    "votes": "isVoter",
  ]

  private func commonName(of column: String) -> String? {
    switch column {
    case "replicas": columns.contains("shard") ? "placements" : nil
    case "id": columns.contains("owner") ? "database" : nil
    case "name": columns.contains("routing") ? "fullName" : nil
    case "shards": columns.contains("routing") ? "shardCount" : nil
    default: Self.commonNames[column]
    }
  }

  /// A JSON array of objects on one line, with sorted keys. A value whose column has another name
  /// elsewhere stands under both.
  var json: String { String(decoding: jsonBytes, as: UTF8.self) }

  var jsonBytes: [UInt8] {
    let order = columns.enumerated().flatMap { place, column in
      [column, commonName(of: column)].compactMap { name in name.map { (name: $0, place: place) } }
    }.sorted { $0.name < $1.name }
    // Row by row, because a million rows as one value would take much more memory than their text.
    var text = [UInt8(ascii: "[")]
    var members: [JSONValue.Member] = []
    for row in rows {
      if text.count > 1 { text.append(UInt8(ascii: ",")) }
      members.removeAll(keepingCapacity: true)
      for (name, place) in order {
        if case .absent = row[place] { continue }
        members.append(JSONValue.Member(name, row[place].json))
      }
      JSONValue.object(members).write(to: &text)
    }
    text.append(UInt8(ascii: "]"))
    return text
  }
}

extension Sheet.Cell {
  fileprivate var json: JSONValue {
    switch self {
    case .none, .absent: .null
    case .text(let text): .text(text)
    case .number(let number): .unsigned(number)
    case .size(let size): .number(Int64(size.bytes))
    case .flag(let flag): .flag(flag)
    case .list(let list): .list(list.map(JSONValue.text))
    case .object(let members): .object(members.map { .init($0, $1.json) })
    case .verbatim(let value): value
    }
  }
}
