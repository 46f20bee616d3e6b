import AionText

/// A table of figures: the first column flush left, the others flush right.
struct Table {
  private var table: TextTable

  init(header: [String]) {
    table = TextTable(header.enumerated().map { ($1, $0 == 0 ? .left : .right) })
  }

  /// A row for each sample, with whole numbers.
  init(of samples: [Sample], called title: String = "") {
    self.init(header: [title, "median", "lowest", "highest"])
    for sample in samples {
      add([sample.name] + [sample.median, sample.lowest, sample.highest].map(grouped))
    }
  }

  mutating func add(_ row: [String]) { table.add(row) }

  var text: String { table.text() }
}

/// `1234567` as `1,234,567`.
func grouped(_ figure: Double) -> String {
  var digits = Array(String(Int(figure.rounded())))
  var position = digits.count - 3
  while position > (digits.first == "-" ? 1 : 0) {
    digits.insert(",", at: position)
    position -= 3
  }
  return String(digits)
}
