import AionModel

/// Writes JSON on one line, into one buffer, because there can be much of it.
struct JSONText {
  private var bytes: [UInt8] = []

  var string: String { String(decoding: bytes, as: UTF8.self) }

  /// A JSON string.
  static func quoted(_ text: String) -> String {
    var json = JSONText()
    json.string(text)
    return json.string
  }

  mutating func raw(_ text: String) { bytes.append(contentsOf: text.utf8) }

  mutating func string(_ value: String) {
    bytes.append(UInt8(ascii: "\""))
    for scalar in value.unicodeScalars {
      switch scalar {
      case "\"", "\\", "\n", "\r", "\t": raw(scalar.inQuotes)
      case _ where scalar.isHidden: raw(scalar.jsonEscape)
      case _ where scalar.isASCII: bytes.append(UInt8(scalar.value))
      default: bytes.append(contentsOf: scalar.utf8)
      }
    }
    bytes.append(UInt8(ascii: "\""))
  }

  mutating func array<Element>(
    _ elements: some Sequence<Element>, _ write: (Element, inout JSONText) -> Void
  ) {
    bytes.append(UInt8(ascii: "["))
    var isFirst = true
    for element in elements {
      if !isFirst { bytes.append(UInt8(ascii: ",")) }
      isFirst = false
      write(element, &self)
    }
    bytes.append(UInt8(ascii: "]"))
  }

  /// - Parameter fields: The fields in the order of the output.
  mutating func object<Value>(
    _ fields: some Sequence<(String, Value)>, _ write: (inout JSONText, Value) -> Void
  ) {
    bytes.append(UInt8(ascii: "{"))
    var isFirst = true
    for (name, value) in fields {
      if !isFirst { bytes.append(UInt8(ascii: ",")) }
      isFirst = false
      string(name)
      bytes.append(UInt8(ascii: ":"))
      write(&self, value)
    }
    bytes.append(UInt8(ascii: "}"))
  }
}
