import AionModel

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

    init(stringLiteral value: String) { self = .text(value) }
    init(_ size: ByteCount?) { self = size.map { .size($0) } ?? .none }
    init(_ value: (some CustomStringConvertible)?) { self = value.map { .text("\($0)") } ?? .none }
  }

  private(set) var columns: [String]
  private(set) var rows: [[Cell]] = []

  init(_ columns: String...) { self.columns = columns }

  mutating func add(_ row: Cell...) {
    precondition(row.count == columns.count, "\(row.count) cells under \(columns)")
    rows.append(row)
  }

  /// Adds a column, with a cell for each row.
  mutating func add(column: String, _ cells: [Cell]) {
    precondition(cells.count == rows.count, "\(cells.count) cells beside \(rows.count) rows")
    columns.append(column)
    for (row, cell) in cells.enumerated() { rows[row].append(cell) }
  }
}

// MARK: - For people

extension Sheet {
  /// A table with aligned columns. Numbers are aligned to the right.
  var table: String { table(atLeast: columns.map { _ in 0 }, hasHeader: true) }

  /// A part of a table that is printed while it grows.
  ///
  /// - Parameter least: The minimum width of each column.
  func table(atLeast least: [Int], hasHeader: Bool) -> String {
    let header = columns.map { ShownCell($0.uppercased()) }
    let shown = rows.map { row in row.map { ShownCell($0.shown) } }
    let widths = columns.indices.map { column in
      shown.reduce(max(least[column], header[column].width)) { max($0, $1[column].width) }
    }
    let isNumber = columns.indices.map { column in
      // Unknown values do not matter for the alignment.
      let known = rows.lazy.map { $0[column] }.filter { !$0.isNone }
      return !known.isEmpty && known.allSatisfy(\.isNumber)
    }
    var text: [UInt8] = []
    text.reserveCapacity((widths.reduce(0, +) + 2 * widths.count) * (rows.count + 1))
    for line in (hasHeader ? [header] : []) + shown {
      if !text.isEmpty { text.append(UInt8(ascii: "\n")) }
      for (column, cell) in line.enumerated() {
        if column > 0 { text.append(contentsOf: [space, space]) }
        let padding = repeatElement(space, count: widths[column] - cell.width)
        if isNumber[column] { text.append(contentsOf: padding) }
        text.append(contentsOf: cell.text.utf8)
        if !isNumber[column] { text.append(contentsOf: padding) }
      }
      while text.last == space { text.removeLast() }
    }
    return String(decoding: text, as: UTF8.self)
  }
}

private let space = UInt8(ascii: " ")

extension String {
  /// The text on one line, with its control characters escaped.
  var shown: String { ShownCell(self).text }
}

/// A cell's text on one line.
private struct ShownCell {
  let text: String
  /// In columns of a terminal.
  let width: Int

  init(_ text: String) {
    // Most texts are ASCII, where a byte is a character.
    if text.utf8.allSatisfy({ 0x20..<0x7F ~= $0 }) {
      (self.text, width) = (text, text.utf8.count)
    } else {
      self.text = text.unicodeScalars.reduce(into: "") { line, scalar in
        if scalar.isHidden {
          line += scalar.escaped(asASCII: true)
        } else {
          line.unicodeScalars.append(scalar)
        }
      }
      width = self.text.columns
    }
  }
}

extension Sheet.Cell {
  fileprivate var shown: String {
    switch self {
    case .none, .object: "-"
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
    case .none, .text, .flag, .list, .object: false
    }
  }
}

// MARK: - For programs

extension Sheet {
  /// A JSON array of objects on one line, with sorted keys.
  var json: String {
    var text = JSONText()
    let order = columns.indices.sorted { columns[$0] < columns[$1] }
    text.array(rows) { row, text in
      text.object(order.lazy.map { (columns[$0], row[$0]) }) { $1.encode(into: &$0) }
    }
    return text.string
  }
}

extension Sheet.Cell {
  fileprivate func encode(into text: inout JSONText) {
    switch self {
    case .none: text.raw("null")
    case .text(let value): text.string(value)
    case .number(let number): text.raw(String(number))
    case .size(let size): text.raw(String(size.bytes))
    case .flag(let flag): text.raw(flag ? "true" : "false")
    case .list(let list): text.array(list) { $1.string($0) }
    case .object(let members): text.object(members) { $1.encode(into: &$0) }
    }
  }
}
