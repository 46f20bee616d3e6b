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

/// The text format of arrays: `{1,NULL,"two words"}`.
enum ArrayText {
  static func text(of elements: [String?], isVector: Bool) -> String {
    if isVector { return elements.map { $0 ?? "" }.joined(separator: " ") }
    return "{" + elements.map { $0.map(quoted) ?? "NULL" }.joined(separator: ",") + "}"
  }

  private static func quoted(_ text: String) -> String {
    let isPlain = text.utf8.allSatisfy { !" {},\"\\\t\n\r".utf8.contains($0) }
    if isPlain, !text.isEmpty, text.lowercased() != "null" { return text }
    return "\"" + text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
  }

  /// - Returns: nil unless the text is a one-dimensional array.
  static func elements(of text: String) -> [String?]? {
    let characters = Array(text.utf8)
    guard characters.first == UInt8(ascii: "{"), characters.last == UInt8(ascii: "}"),
      characters.count >= 2
    else { return nil }
    let body = characters[1..<characters.count - 1]
    if body.allSatisfy({ $0 == 0x20 }) { return [] }
    var elements: [String?] = []
    var (element, isQuoted, wasQuoted, isEscaped): ([UInt8], Bool, Bool, Bool) = (
      [], false, false, false
    )
    let finish = {
      let text = String(decoding: element, as: UTF8.self)
      let plain = text.trimmed
      elements.append(wasQuoted ? text : plain.lowercased() == "null" ? nil : plain)
      (element, wasQuoted) = ([], false)
    }
    for byte in body {
      if isEscaped {
        element.append(byte)
        isEscaped = false
      } else if byte == UInt8(ascii: "\\") {
        isEscaped = true
      } else if byte == UInt8(ascii: "\"") {
        isQuoted.toggle()
        wasQuoted = true
      } else if isQuoted {
        element.append(byte)
      } else if byte == UInt8(ascii: ",") {
        finish()
      } else if byte == UInt8(ascii: "{") || byte == UInt8(ascii: "}") {
        return nil
      } else if !wasQuoted || byte != 0x20 {
        element.append(byte)
      }
    }
    finish()
    return isQuoted || isEscaped ? nil : elements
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
