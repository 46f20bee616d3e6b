import AionModel

/// How `COPY … TO STDOUT` writes a row (PostgreSQL's manual, `COPY`).
package struct CopyFormat: Hashable, Sendable {
  var isCSV = false
  package var hasHeader = false
  /// The default is a tab, or a comma in CSV.
  var delimiter: Character?
  /// The text of null. The default is `\N`, or the empty string in CSV.
  var null: String?

  package func line(_ texts: [String?]) -> String {
    let delimiter = delimiter ?? (isCSV ? "," : "\t")
    let null = null ?? (isCSV ? "" : "\\N")
    return texts.map { text in
      text.map { isCSV ? quoted($0, delimiter, null) : escaped($0, delimiter) } ?? null
    }.joined(separator: String(delimiter)) + "\n"
  }

  private func quoted(_ text: String, _ delimiter: Character, _ null: String) -> String {
    let isPlain =
      text != null && text != "\\."
      && !text.unicodeScalars.contains {
        Character($0) == delimiter || $0 == "\"" || Character($0).isNewline
      }
    return isPlain ? text : "\"\(text.escaping("\"", as: "\"\""))\""
  }

  private func escaped(_ text: String, _ delimiter: Character) -> String {
    var line = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\\": line += "\\\\"
      case "\n": line += "\\n"
      case "\r": line += "\\r"
      case "\t": line += "\\t"
      case _ where Character(scalar) == delimiter: line += "\\\(delimiter)"
      default: line.unicodeScalars.append(scalar)
      }
    }
    return line
  }
}
