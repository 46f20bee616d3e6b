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
