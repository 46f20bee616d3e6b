import AionText

/// Arrays as a query has them: one level of JSON, which SQLite can go through.
package enum JSONList {
  static func text(of values: [SQLValue]) -> String {
    var text = "["
    for (place, value) in values.enumerated() {
      if place > 0 { text += "," }
      switch value {
      case .null: text += "null"
      case .integer(let number): text += "\(number)"
      case .real(let number): text += number.isFinite ? "\(number)" : "null"
      case .text(let string): text += quoted(string)
      }
    }
    return text + "]"
  }

  package static func quoted(_ string: String) -> String {
    JSONValue.text(string).written(escaping: .asPostgres)
  }

  /// - Returns: nil for a text that is no such list.
  static func values(of text: String) -> [SQLValue]? {
    guard
      case .list(let elements)? = try? ParsedJSON(line: ArraySlice(text.utf8), deepest: 1).content
    else { return nil }
    return elements.map { element in
      switch element.content {
      case .flag(let flag): SQLValue(flag)
      case .number(let text): Int64(text).map { .integer($0) } ?? .real(Double(text) ?? .nan)
      case .text(let text): .text(text)
      case .null, .list, .object: .null
      }
    }
  }
}

extension String {
  /// Trims the text and collapses each run of white space, on which a regular expression would
  /// backtrack.
  var withSingleBlanks: String { split(whereSeparator: \.isWhitespace).joined(separator: " ") }

  var trimmed: String {
    let start = drop { $0.isWhitespace }
    return String(start.reversed().drop { $0.isWhitespace }.reversed())
  }
}
