import AionModel
import AionText

/// Markup. Only literals of the source are taken as they are; each interpolated value is escaped.
struct HTML: ExpressibleByStringInterpolation, Sendable {
  struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var text = ""

    init(literalCapacity: Int, interpolationCount: Int) {}

    mutating func appendLiteral(_ literal: StaticString) { text += literal.description }
    mutating func appendInterpolation(_ markup: HTML) { text += markup.text }
    mutating func appendInterpolation(_ parts: [HTML]) { for part in parts { text += part.text } }

    /// Digits in groups of three.
    mutating func appendInterpolation(_ count: Int) {
      let digits = Array("\(count)")
      for (place, digit) in digits.enumerated() {
        if place > 0, count > 0, (digits.count - place).isMultiple(of: 3) { text += "," }
        text.append(digit)
      }
    }

    /// Characters that hide or reorder others are shown as escapes, too. Long texts are cut.
    mutating func appendInterpolation(_ value: some CustomStringConvertible) {
      let whole = value.description
      let shown = whole.cut(to: ByteCount(400))
      escape(shown.withoutControls + (shown.utf8.count < whole.utf8.count ? "…" : ""))
    }

    /// A whole text, with its line breaks.
    mutating func appendInterpolation(lines: String) {
      let all = lines.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false)
      escape(all.map { Substring($0).withoutControls }.joined(separator: "\n"))
    }

    /// A value in the query of a link.
    mutating func appendInterpolation(query value: some CustomStringConvertible) {
      text += Array(value.description.utf8).percentEncoded
    }

    private mutating func escape(_ plain: String) {
      for scalar in plain.unicodeScalars {
        switch scalar {
        case "&", "<", ">", "\"", "'": text += "&#\(scalar.value);"
        default: text.unicodeScalars.append(scalar)
        }
      }
    }
  }

  let text: String

  init(stringLiteral literal: StaticString) { text = literal.description }
  init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }
}

/// How well something is. It has a sign and a word beside its colour.
enum Condition: String, Comparable, CustomStringConvertible {
  case bad, warn, busy, good

  var description: String { rawValue }

  private var sign: (rank: Int, text: String) {
    switch self {
    case .bad: (0, "✕")
    case .warn: (1, "!")
    case .busy: (2, "→")
    case .good: (3, "✓")
    }
  }

  var mark: HTML { "<i aria-hidden=\"true\">\(sign.text)</i>" }

  func badge(_ word: String) -> HTML { "<span class=\"badge \(self)\">\(mark)\(word)</span>" }

  static func < (left: Self, right: Self) -> Bool { left.sign.rank < right.sign.rank }
}

extension HTML {
  /// The most rows of a table.
  static let rowLimit = 100
  /// Rows are left out once a table has so many bytes.
  static let tableLength = 60_000

  static func section(_ title: String, _ content: HTML...) -> HTML {
    "<section><h2>\(title)</h2>\(content)</section>"
  }
  static func note(_ content: HTML) -> HTML { "<p class=\"note\">\(content)</p>" }
  static func command(_ words: String) -> HTML { "<code>\(words)</code>" }

  /// - Parameter total: The number of all rows, if these are only the first ones.
  static func table(
    _ headings: [String], _ rows: some Sequence<[HTML]>, of total: Int? = nil, else empty: HTML
  ) -> HTML {
    var (lines, length) = ([HTML](), 0)
    for cells in rows.prefix(rowLimit) where length < tableLength {
      lines.append("<tr>\(cells.map { "<td>\($0)" as HTML })")
      length += lines[lines.count - 1].text.utf8.count
    }
    guard !lines.isEmpty else { return note(empty) }
    let rest: HTML =
      total.flatMap { $0 > lines.count ? note("These are \(lines.count) of \($0).") : nil } ?? ""
    let head = headings.map { "<th scope=\"col\">\($0)" as HTML }
    return
      """
      <div class="rows" tabindex="0"><table><thead><tr>\(head)<tbody>\(lines)</table></div>\(rest)
      """
  }

  static func facts(_ facts: KeyValuePairs<String, HTML?>) -> HTML {
    let shown = facts.compactMap { name, value in
      value.map { "<div><dt>\(name)</dt><dd>\($0)</dd></div>" as HTML }
    }
    return "<dl>\(shown)</dl>"
  }

  static func list(_ lines: [String]) -> HTML {
    lines.isEmpty ? "" : "<ul>\(lines.prefix(20).map { "<li>\($0)</li>" as HTML })</ul>"
  }

  static func link(_ node: NodeID) -> HTML {
    "<a href=\"/console/node?name=\(query: node)\">\(node)</a>"
  }
}
