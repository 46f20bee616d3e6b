import Foundation

/// The table of `aionbench calls`.
struct CallsReport: Encodable {
  private struct Row: Encodable {
    let call: String
    let title: String
    let ours: Sample
    let other: Sample
    let ratio: Sample
    let goal: String?
    let isMet: Bool?
  }

  private let keys: Int
  private let valueSize: Int
  private let order: String
  private var rows: [Row] = []

  init(of workload: CallWorkload, order: CallWorkload.Order) {
    keys = workload.count
    valueSize = workload.valueSize
    self.order = order.rawValue
  }

  mutating func add(_ call: Call, in workload: CallWorkload, ours: Sample, other: Sample) {
    var ratio = Sample(name: "ratio")
    // A few keys may need no new memory, and JSON has no infinity.
    for (own, other) in zip(ours.rounds, other.rounds) where own > 0 { ratio.add(other / own) }
    let goal = call.goal(in: workload)
    rows.append(
      Row(
        call: call.rawValue, title: call.title(in: workload), ours: ours, other: other,
        ratio: ratio, goal: goal?.text, isMet: goal?.isMet(by: ours, ratio: ratio)))
  }

  var text: String {
    let title = "\(grouped(Double(keys))) keys, \(order), values of \(grouped(Double(valueSize))) B"
    let sides = rows.prefix(1).flatMap { [$0.ours.name, $0.other.name] }
    var table = Table(header: [title] + sides + ["ratio", "goal", "met"])
    for row in rows {
      let figures = [row.ours.median, row.other.median, row.ratio.median].map {
        $0 < 100 ? String(format: "%.2f", $0) : grouped($0)
      }
      let verdict = row.isMet.map { $0 ? "yes" : "no" }
      table.add([row.title] + figures + [row.goal ?? "", verdict ?? ""])
    }
    return table.text
  }
}
