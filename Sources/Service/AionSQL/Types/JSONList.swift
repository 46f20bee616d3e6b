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
    var text = "\""
    for scalar in string.unicodeScalars {
      switch scalar {
      case "\"": text += "\\\""
      case "\\": text += "\\\\"
      case "\n": text += "\\n"
      case "\t": text += "\\t"
      case "\r": text += "\\r"
      case _ where scalar.value < 0x20:
        let digits = String(scalar.value, radix: 16)
        text += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: text.unicodeScalars.append(scalar)
      }
    }
    return text + "\""
  }

  /// - Returns: nil for what `text` would not write, nor SQLite.
  static func values(of text: String) -> [SQLValue]? {
    var reader = Reader(bytes: Array(text.utf8))
    return reader.list()
  }

  private struct Reader {
    let bytes: [UInt8]
    var place = 0

    private func peek() -> UInt8? { place < bytes.count ? bytes[place] : nil }

    private mutating func accept(_ character: Character) -> Bool {
      guard peek() == character.asciiValue else { return false }
      place += 1
      return true
    }

    mutating func list() -> [SQLValue]? {
      guard accept("[") else { return nil }
      var values: [SQLValue] = []
      if accept("]") { return values }
      repeat {
        guard let value = value() else { return nil }
        values.append(value)
      } while accept(",")
      return accept("]") && place == bytes.count ? values : nil
    }

    private mutating func value() -> SQLValue? {
      if peek() == UInt8(ascii: "\"") { return string().map { .text($0) } }
      let start = place
      while let byte = peek(), byte != UInt8(ascii: ","), byte != UInt8(ascii: "]") { place += 1 }
      let word = String(decoding: bytes[start..<place], as: UTF8.self)
      switch word {
      case "null": return .null
      case "true": return .integer(1)
      case "false": return .integer(0)
      default: return Int64(word).map { .integer($0) } ?? Double(word).map { .real($0) }
      }
    }

    private mutating func string() -> String? {
      place += 1
      var text: [UInt8] = []
      while let byte = peek() {
        place += 1
        if byte == UInt8(ascii: "\"") { return String(decoding: text, as: UTF8.self) }
        guard byte == UInt8(ascii: "\\") else {
          text.append(byte)
          continue
        }
        guard let letter = peek() else { return nil }
        place += 1
        switch letter {
        case UInt8(ascii: "n"): text.append(0x0A)
        case UInt8(ascii: "t"): text.append(0x09)
        case UInt8(ascii: "r"): text.append(0x0D)
        case UInt8(ascii: "b"): text.append(0x08)
        case UInt8(ascii: "f"): text.append(0x0C)
        case UInt8(ascii: "u"):
          let digits = String(decoding: bytes[place..<min(place + 4, bytes.count)], as: UTF8.self)
          guard let code = UInt32(digits, radix: 16), let scalar = Unicode.Scalar(code) else {
            return nil
          }
          place += 4
          text += Array(String(scalar).utf8)
        default: text.append(letter)
        }
      }
      return nil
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
