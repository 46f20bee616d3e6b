import AionModel

extension String {
  /// The text as a JSON string, including the quotes.
  var quoted: String {
    var text = "\""
    for scalar in unicodeScalars {
      switch scalar {
      case "\"": text += "\\\""
      case "\\": text += "\\\\"
      default: text += scalar.visible
      }
    }
    return text + "\""
  }

  /// The text in one line, with control characters escaped as in JSON.
  var withoutControls: String { unicodeScalars.map(\.visible).joined() }
}

extension Unicode.Scalar {
  fileprivate var visible: String {
    switch self {
    case "\n": return "\\n"
    case "\r": return "\\r"
    case "\t": return "\\t"
    default: return isHidden ? jsonEscape : String(self)
    }
  }
}
