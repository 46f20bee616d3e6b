import AionModel

/// A table for a terminal. Its columns are aligned by the width that their text takes there, and
/// control characters in its cells are escaped.
package struct TextTable {
  package enum Alignment: Sendable { case left, right }

  private let alignments: [Alignment]
  /// The header, then the rows.
  private var lines: [[String]] = []
  private var widths: [Int]

  /// - Parameter widths: The least width of each column, for a table that is printed in parts.
  package init(_ columns: [(heading: String, alignment: Alignment)], widths: [Int]? = nil) {
    alignments = columns.map(\.alignment)
    self.widths = widths ?? columns.map { _ in 0 }
    add(columns.map(\.heading))
  }

  package mutating func add(_ row: [String]) {
    precondition(row.count <= widths.count, "\(row.count) cells under \(widths.count) columns")
    let cells = row.map(\.shown)
    for (column, cell) in cells.enumerated() { widths[column] = max(widths[column], cell.columns) }
    lines.append(cells)
  }

  /// Two spaces separate the columns. No line ends with a space, and the last has no line break.
  package func text(hasHeader: Bool = true) -> String {
    let space = UInt8(ascii: " ")
    var text: [UInt8] = []
    text.reserveCapacity((widths.reduce(0, +) + 2 * widths.count) * lines.count)
    for (number, line) in lines.dropFirst(hasHeader ? 0 : 1).enumerated() {
      if number > 0 { text.append(UInt8(ascii: "\n")) }
      for (column, cell) in line.enumerated() {
        let padding = repeatElement(space, count: widths[column] - cell.columns)
        if alignments[column] == .right { text.append(contentsOf: padding) }
        text.append(contentsOf: cell.utf8)
        if alignments[column] == .left { text.append(contentsOf: padding) }
        text.append(contentsOf: repeatElement(space, count: 2))
      }
      while text.last == space { text.removeLast() }
    }
    return String(decoding: text, as: UTF8.self)
  }
}

extension TextTable {
  /// A cell of more columns than these is taken for prose.
  private static let proseWidth = 40

  /// The table within a width. Columns that do not fit stand below each row, with their headings:
  /// first those that are empty, then prose, then those of `minor` in its order, then the last
  /// ones. Empty cells are left out there.
  package func text(within width: Int?, minor: [Int] = []) -> String {
    guard let width else { return text() }
    let rows = lines.dropFirst()
    func cell(_ row: [String], _ column: Int) -> String? {
      row.dropFirst(column).first.flatMap { $0.isEmpty || $0 == "-" ? nil : $0 }
    }
    let others = widths.indices.dropFirst().reversed()
    let empty = others.filter { column in rows.allSatisfy { cell($0, column) == nil } }
    var kept = Array(widths.indices)
    for column in empty + others.filter({ widths[$0] > Self.proseWidth }) + minor + others
    where kept.reduce(0, { $0 + widths[$1] + 2 }) - 2 > width {
      kept.removeAll { $0 == column }
    }
    var narrow = TextTable(
      kept.map { (lines[0][$0], alignments[$0]) }, widths: kept.map { widths[$0] })
    narrow.lines = lines.map { row in kept.filter { $0 < row.count }.map { row[$0] } }
    let heads = narrow.text().split(separator: "\n", omittingEmptySubsequences: false)
    var output = [String(heads[0])]
    for (head, row) in zip(heads.dropFirst(), rows) {
      var notes: [String] = []
      var wasShort = false
      for column in widths.indices where !kept.contains(column) {
        guard let note = cell(row, column).map({ "  \(lines[0][column].lowercased()): \($0)" })
        else { continue }
        let isShort = widths[column] <= Self.proseWidth
        defer { wasShort = isShort }
        if let last = notes.last, isShort, wasShort,
          last.columns + note.columns <= width
        {
          notes[notes.count - 1] += note
        } else {
          notes.append(note)
        }
      }
      output += [String(head)] + notes.map { $0.wrapped(to: width) }
    }
    return output.joined(separator: "\n")
  }
}
