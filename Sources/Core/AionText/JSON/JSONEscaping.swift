import AionModel

/// Which characters of a text are written as escapes, beside `"` and `\`.
package enum JSONEscaping: Sendable {
  /// All that a terminal obeys or hides, such as U+009B and U+202E, though JSON allows them.
  case forTerminals
  /// Those below U+0020, which JSON forbids. This gives the same bytes as PostgreSQL's `json`.
  case asPostgres

  /// Appends the text in quotes.
  func write(_ text: String, to bytes: inout [UInt8]) {
    bytes.append(UInt8(ascii: "\""))
    var text = text
    let isPlain = text.withUTF8 { utf8 in
      guard utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F && $0 != 0x22 && $0 != 0x5C }) else {
        return false
      }
      bytes.append(contentsOf: utf8)
      return true
    }
    if !isPlain {
      for scalar in text.unicodeScalars {
        if scalar == "\"" || scalar == "\\" { bytes.append(UInt8(ascii: "\\")) }
        write(scalar, to: &bytes)
      }
    }
    bytes.append(UInt8(ascii: "\""))
  }

  fileprivate func write(_ scalar: Unicode.Scalar, to bytes: inout [UInt8]) {
    switch scalar.value {
    case 0x08: bytes += #"\b"#.utf8
    case 0x09: bytes += #"\t"#.utf8
    case 0x0A: bytes += #"\n"#.utf8
    case 0x0C: bytes += #"\f"#.utf8
    case 0x0D: bytes += #"\r"#.utf8
    case _ where self == .forTerminals ? scalar.isHidden : scalar.value < 0x20:
      bytes += scalar.jsonEscape.utf8
    default: UTF8.encode(scalar) { bytes.append($0) }
    }
  }
}

extension StringProtocol {
  /// The text in one line: the characters that a terminal obeys or hides are escaped as in JSON.
  package var withoutControls: String {
    var bytes: [UInt8] = []
    for scalar in unicodeScalars { JSONEscaping.forTerminals.write(scalar, to: &bytes) }
    return String(decoding: bytes, as: UTF8.self)
  }
}
