extension SessionSetting {
  /// Validates a value and returns it as `SHOW` displays it.
  ///
  /// - Parameter present: The current value.
  /// - Throws: If the value is invalid, or the server would not honor it.
  func accepted(_ text: String, inPlaceOf present: String) throws(PostgresError) -> String {
    let truth = SQLType.truth(text).map { $0 ? "on" : "off" }
    switch values {
    case .fixed:
      guard text.asciiSmall == present.asciiSmall || truth == present else {
        throw PostgresError(
          "55P02", "parameter \"\(name)\" cannot be changed", hint: "It stays \(present).")
      }
      return present
    case .truth:
      guard let truth else { throw invalid(text, "It can be on or off.") }
      return truth
    case .choice(let choices):
      guard let choice = choices.first(where: { $0 == text.asciiSmall || $0 == truth }) else {
        throw invalid(text, "Here it can be \(choices.joined(separator: " or ")).")
      }
      return choice
    case .duration:
      guard let milliseconds = Self.milliseconds(text) else {
        throw invalid(text, "It is a number of milliseconds, or one with ms, s, min or h.")
      }
      return "\(milliseconds)"
    case .encoding:
      let asked =
        text.asciiSmall == "auto" ? "UTF8" : Encoding.name(of: Int64(Encoding.number(of: text)))
      guard ["UTF8", "SQL_ASCII"].contains(asked) else {
        throw invalid(text, "Here it can be UTF8 or SQL_ASCII.")
      }
      return asked
    case .name: return String(String.UnicodeScalarView(text.unicodeScalars.prefix(63)))
    case .text:
      guard text.utf8.count <= 4_096 else { throw invalid(text, "It has 4,096 bytes at most.") }
      return text
    case .dateStyle: return try dateStyle(text, inPlaceOf: present)
    case .timeZone:
      guard Self.isUTC(text) else {
        throw PostgresError.notOffered(
          "time zone \"\(text.prefix(100))\" is not offered here",
          hint: "All times are in UTC: set that, and convert them in the client.")
      }
      return "UTC"
    }
  }

  /// The order of day and month has no effect: only dates that begin with the year are parsed.
  private func dateStyle(_ text: String, inPlaceOf present: String) throws(PostgresError) -> String
  {
    let orders = [
      "mdy": "MDY", "us": "MDY", "noneuropean": "MDY", "dmy": "DMY", "european": "DMY",
      "euro": "DMY", "ymd": "YMD", "noneuro": "MDY", "default": "MDY",
    ]
    var style = present
    let words = text.asciiSmall.split { $0 == "," || $0.isWhitespace }
    for word in words where word != "iso" {
      guard let order = orders[String(word)] else {
        throw invalid(text, "Here it can be ISO, with MDY, DMY or YMD.")
      }
      style = "ISO, \(order)"
    }
    return style
  }

  /// Whether the zone is a name of UTC or an offset of zero.
  package static func isUTC(_ zone: String) -> Bool {
    var rest = zone.asciiSmall.trimmingPrefix("etc/")
    if ["uct", "universal", "zulu", "greenwich"].contains(rest) { return true }
    if rest.hasPrefix("utc") || rest.hasPrefix("gmt") { rest = rest.dropFirst(3) }
    return !zone.isEmpty && rest.allSatisfy("+-0:".contains)
  }

  private func invalid(_ text: String, _ hint: String) -> PostgresError {
    PostgresError(
      .invalidParameterValue, "invalid value for parameter \"\(name)\": \"\(text.prefix(100))\"",
      hint: hint)
  }

  private static func milliseconds(_ text: String) -> Int? {
    let text = text.trimmed
    let digits = text.prefix(while: "0123456789.+e".contains)
    let units: [String: Double] = [
      "us": 0.001, "": 1, "ms": 1, "s": 1_000, "min": 60_000, "h": 3_600_000, "d": 86_400_000,
    ]
    let unit = text.dropFirst(digits.count).drop { $0 == " " }
    guard let number = Double(digits), let factor = units[String(unit)] else { return nil }
    return Int32(exactly: (number * factor).rounded(.toNearestOrEven)).map(Int.init)
  }
}
