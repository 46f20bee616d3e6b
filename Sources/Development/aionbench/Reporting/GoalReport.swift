import Foundation

/// What the rounds of a sample should reach.
enum Goal {
  /// For a rate, which the median must reach.
  case atLeast(Double)
  /// For a delay or a cost, which no round may reach.
  case under(Double)

  var text: String {
    switch self {
    case .atLeast(let least): "at least \(grouped(least))"
    case .under(let limit): "under \(grouped(limit))"
    }
  }

  func isMet(by sample: Sample) -> Bool {
    switch self {
    case .atLeast(let least): sample.median >= least
    case .under(let limit): sample.highest < limit
    }
  }
}

/// Samples, some of them beside a goal, and remarks on what was not measured.
struct GoalReport: Encodable {
  private struct Row: Encodable {
    let sample: Sample
    let goal: String?
    let isMet: Bool?
  }

  private var rows: [Row] = []
  var remarks: [String] = []

  mutating func add(_ samples: [Sample]) { for sample in samples { add(sample, goal: nil) } }

  mutating func add(_ sample: Sample, goal: Goal?) {
    rows.append(Row(sample: sample, goal: goal?.text, isMet: goal?.isMet(by: sample)))
  }

  mutating func add(_ name: String, _ figure: Double, goal: Goal? = nil) {
    var sample = Sample(name: name)
    sample.add(figure)
    add(sample, goal: goal)
  }

  var text: String {
    var table = Table(header: ["", "median", "lowest", "highest", "goal", "met"])
    for row in rows {
      let figures = [row.sample.median, row.sample.lowest, row.sample.highest].map {
        $0 < 100 ? String(format: "%.1f", $0) : grouped($0)
      }
      let verdict = row.isMet.map { $0 ? "yes" : "no" }
      table.add([row.sample.name] + figures + [row.goal ?? "", verdict ?? ""])
    }
    return ([table.text] + remarks).joined(separator: "\n")
  }
}
