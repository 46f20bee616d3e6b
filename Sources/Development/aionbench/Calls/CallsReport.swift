import Foundation

/// A table of `aionbench calls`.
struct CallsReport: Encodable {
  private struct Row: Encodable {
    let call: String
    let title: String
    let ours: Sample
    /// Nil if there is no other side, or if it has no such call.
    let other: Sample?
    let ratio: Sample?
    let goal: String?
    let isMet: Bool?
  }

  private let interface: String
  private let title: String
  private let sides: [String]
  private let keys: Int
  private let valueSize: Int?
  private let order: String
  private var rows: [Row] = []

  init(
    of workload: CallWorkload, order: CallWorkload.Order, through interface: CallInterface,
    sides: [String]
  ) {
    self.interface = interface.rawValue
    self.sides = sides
    self.order = order.rawValue
    keys = workload.count
    valueSize = workload.valueSize
    title = """
      \(interface.title): \(grouped(Double(keys))) keys, \(order), \
      values of \(grouped(Double(workload.valueSize))) B
      """
  }

  /// For keys that are loaded in their order, and values of no one size.
  init(named name: String, titled title: String, keys: Int, sides: [String]) {
    interface = name
    self.title = title
    self.keys = keys
    self.sides = sides
    valueSize = nil
    order = CallWorkload.Order.ordered.rawValue
  }

  mutating func add(_ call: String, titled title: String, goal: CallGoal?, samples: [Sample]) {
    let ours = samples[0]
    let other = samples.dropFirst().first { !$0.rounds.isEmpty }
    let ratio = other.map { other in
      var ratio = Sample(name: "ratio")
      // A few keys may need no new memory, and JSON has no infinity.
      for (own, other) in zip(ours.rounds, other.rounds) where own > 0 { ratio.add(other / own) }
      return ratio
    }
    rows.append(
      Row(
        call: call, title: title, ours: ours, other: other, ratio: ratio,
        goal: goal?.text, isMet: goal?.isMet(by: ours, ratio: ratio)))
  }

  var text: String {
    let other = sides.dropFirst().first ?? ""
    var table = Table(header: [title, sides[0], other, "ratio", "goal", "met"])
    for row in rows {
      let figures = [row.ours, row.other, row.ratio].map { sample -> String in
        guard let figure = sample?.median else { return "" }
        return figure < 100 ? String(format: "%.2f", figure) : grouped(figure)
      }
      let verdict = row.isMet.map { $0 ? "yes" : "no" }
      table.add([row.title] + figures + [row.goal ?? "", verdict ?? ""])
    }
    return table.text
  }
}
