import AionSimulation

/// How often each fault and each coverage mark occurred.
struct Coverage {
  let rows: [(name: String, count: Int)]

  init(rows: [(name: String, count: Int)]) { self.rows = rows }

  init(_ marks: CoverageMarks) {
    rows =
      FaultKind.allCases.map { ("fault: \($0.rawValue)", marks[$0]) }
      + CoverageMarks.Mark.allCases.map { ($0.rawValue, marks[$0]) }
  }

  var text: String {
    rows.map { row in
      let count = String(row.count)
      return "  " + row.name + String(repeating: " ", count: max(1, 36 - row.name.count))
        + String(repeating: " ", count: max(0, 10 - count.count)) + count
    }.joined(separator: "\n")
  }
}
