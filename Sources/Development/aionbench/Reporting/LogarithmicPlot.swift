import Foundation

/// A plot of curves with two logarithmic axes.
struct LogarithmicPlot {
  struct Curve {
    let name: String
    let points: [(x: Double, y: Double)]
  }

  let title: String
  let curves: [Curve]
  /// The unit after the figures on the vertical axis.
  let unit: String
  /// Whether a dotted line shows linear growth.
  let showsLinear: Bool

  private let columns: [Double]
  private let rows: (lowest: Double, highest: Double)

  private static let width = 820.0
  private static let height = 460.0
  private static let margin = (left: 70.0, right: 260.0, top: 30.0, bottom: 50.0)
  private static let colours = [
    "#1b6ca8", "#c0392b", "#27884a", "#8e44ad", "#b9770e", "#148f8f", "#5d6d7e",
  ]

  init(title: String, _ curves: [Curve], unit: String, showsLinear: Bool = false) {
    self.title = title
    self.curves = curves
    self.unit = unit
    self.showsLinear = showsLinear
    columns = curves.first?.points.map(\.x) ?? []
    let all = curves.flatMap { $0.points.map(\.y) }.filter { $0 > 0 }
    let lowest = all.min() ?? 0.001
    let highest = all.max() ?? 1
    rows = (pow(10, floor(log10(lowest))), pow(10, ceil(log10(max(highest, lowest * 10)))))
  }

  var svg: String {
    let (width, height) = (Int(Self.width), Int(Self.height))
    return """
      <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 \(width) \(height)" \
      font-family="sans-serif" font-size="12">
      <rect width="\(width)" height="\(height)" fill="white"/>
      <text x="70" y="18" font-weight="bold">\
      \(title)</text>
      \((horizontals + verticals + [linear] + lines).joined(separator: "\n"))
      </svg>

      """
  }

  private var horizontals: [String] {
    let (low, high) = (Int(log10(rows.lowest).rounded()), Int(log10(rows.highest).rounded()))
    return (low...high).map { power in
      let value = pow(10, Double(power))
      let y = self.y(value)
      return line(from: (x(columns.first ?? 1), y), to: (x(columns.last ?? 1), y), "#ddd")
        + text(label(value), at: (60, y + 4), anchor: "end")
    }
  }

  private var verticals: [String] {
    columns.map { size in
      line(from: (x(size), y(rows.lowest)), to: (x(size), y(rows.highest)), "#eee")
        + text(grouped(size), at: (x(size), y(rows.lowest) + 20), anchor: "middle")
    }
  }

  /// The line for linear growth, from the lowest point of the first size.
  private var linear: String {
    guard showsLinear, let first = columns.first, let last = columns.last else { return "" }
    let start = curves.compactMap { $0.points.first?.y }.min() ?? rows.lowest
    let end = min(start * last / first, rows.highest)
    let size = first * end / start
    return line(from: (x(first), y(start)), to: (x(size), y(end)), "#999", dashes: "2 4")
      + text("linear", at: (x(size) - 4, y(end) + 16), anchor: "end")
  }

  private var lines: [String] {
    curves.enumerated().map { number, curve in
      let colour = Self.colours[number % Self.colours.count]
      // A logarithmic axis has no zero.
      let points = curve.points.filter { $0.y > 0 }
        .map { "\(rounded(x($0.x))),\(rounded(y($0.y)))" }
      let last = curve.points.last.map { label($0.y) } ?? ""
      let row = Self.margin.top + 20 + 22 * Double(number)
      let legend = Self.width - Self.margin.right + 16
      return """
        <polyline points="\(points.joined(separator: " "))" fill="none" stroke="\(colour)" \
        stroke-width="2"/>
        <rect x="\(rounded(legend))" y="\(rounded(row - 9))" width="10" height="10" \
        fill="\(colour)"/>
        """ + text("\(curve.name): \(last)", at: (legend + 16, row), anchor: "start")
    }
  }

  private func label(_ value: Double) -> String {
    (value < 1_000 ? String(format: "%.3g", value) : grouped(value)) + unit
  }

  private func x(_ size: Double) -> Double {
    guard let first = columns.first, let last = columns.last, last > first else {
      return Self.margin.left
    }
    let span = Self.width - Self.margin.left - Self.margin.right
    return Self.margin.left + span * log(size / first) / log(last / first)
  }

  private func y(_ value: Double) -> Double {
    let span = Self.height - Self.margin.top - Self.margin.bottom
    let share = log(value / rows.lowest) / log(rows.highest / rows.lowest)
    return Self.height - Self.margin.bottom - span * share
  }

  private func line(
    from start: (Double, Double), to end: (Double, Double), _ colour: String, dashes: String = ""
  ) -> String {
    """
    <line x1="\(rounded(start.0))" y1="\(rounded(start.1))" x2="\(rounded(end.0))" \
    y2="\(rounded(end.1))" stroke="\(colour)" stroke-dasharray="\(dashes)"/>
    """
  }

  private func text(_ text: String, at place: (Double, Double), anchor: String) -> String {
    """
    <text x="\(rounded(place.0))" y="\(rounded(place.1))" text-anchor="\(anchor)">\(text)</text>
    """
  }

  private func rounded(_ value: Double) -> String { String(format: "%.1f", value) }
}
