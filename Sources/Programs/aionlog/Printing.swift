import AionModel
import AionOutput

/// Standard output, buffered because a dump has millions of lines.
struct Output: ~Copyable {
  private var pending: [UInt8] = []

  mutating func line(_ text: String) {
    pending.append(contentsOf: text.utf8)
    pending.append(UInt8(ascii: "\n"))
    if pending.count >= 1 << 16 { flush() }
  }

  mutating func json(_ value: some Encodable) throws {
    line(try value.jsonText())
  }

  mutating func flush() {
    StandardOutput.write(pending)
    pending.removeAll(keepingCapacity: true)
  }

  deinit { StandardOutput.write(pending) }
}

/// Rows with aligned columns, numbers to the right.
struct Table {
  enum Alignment { case left, right }

  private let alignments: [Alignment]
  private var rows: [[String]]

  init(_ columns: [(String, Alignment)]) {
    alignments = columns.map(\.1)
    rows = [columns.map(\.0)]
  }

  mutating func add(_ row: [String]) { rows.append(row) }

  var lines: [String] {
    let widths = alignments.indices.map { column in rows.map { $0[column].columns }.max() ?? 0 }
    return rows.map { row in
      let cells = row.indices.map { column in
        let padding = String(repeating: " ", count: widths[column] - row[column].columns)
        return alignments[column] == .left ? row[column] + padding : padding + row[column]
      }
      var line = cells.joined(separator: "  ")
      while line.last == " " { line.removeLast() }
      return line
    }
  }
}
