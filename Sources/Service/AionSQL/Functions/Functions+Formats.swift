import AionModel

extension ScalarFunction {
  /// Formatting functions.
  static let formats: [String: ScalarFunction] = [
    "to_char": ScalarFunction([.timestamptz, .text], .text) { _, values throws(PostgresError) in
      let moment = values[0].integer ?? 0
      guard Timestamp.finite.contains(moment) else { return .null }
      return SQLValue(try TimeFormat.text(of: moment, as: values[1].text ?? ""))
    },
    "lpad": padded { padding, text in padding + text },
    "rpad": padded { padding, text in text + padding },
    "repeat": ScalarFunction([.text, .int4], .text) { _, values throws(PostgresError) in
      let (text, count) = (values[0].text ?? "", Int(max(0, values[1].integer ?? 0)))
      let (length, isTooLong) = text.utf8.count.multipliedReportingOverflow(by: count)
      guard !isTooLong, length <= QueryRun.longestValue else { throw .tooLong }
      return SQLValue(length == 0 ? "" : String(repeating: text, count: count))
    },
    // Words consist of ASCII letters and digits, as under the collation C.
    "initcap": ScalarFunction([.text], .text) { _, values in
      var isInWord = false
      var text: [UInt8] = []
      for byte in (values[0].text ?? "").utf8 {
        let letter = Unicode.Scalar(byte | 0x20)
        let isLetter = byte < 0x80 && ("a"..."z").contains(letter)
        text.append(isLetter ? (isInWord ? byte | 0x20 : byte & ~0x20) : byte)
        isInWord = isLetter || (0x30...0x39).contains(byte)
      }
      return SQLValue(String(decoding: text, as: UTF8.self))
    },
  ]

  private static func padded(
    _ join: @escaping @Sendable (_ padding: String, _ text: String) -> String
  ) -> ScalarFunction {
    ScalarFunction([.text, .int4, .text], .text, optional: 1) { _, values throws(PostgresError) in
      let text = (values[0].text ?? "").unicodeScalars
      let fill = Array((values.count > 2 ? values[2].text ?? "" : " ").unicodeScalars)
      let length = Int(max(0, values[1].integer ?? 0))
      let missing = length - text.count
      guard missing > 0, !fill.isEmpty else {
        return SQLValue(String(String.UnicodeScalarView(text.prefix(length))))
      }
      guard length <= QueryRun.longestValue / 4 else { throw .tooLong }
      var padding = String.UnicodeScalarView()
      for place in 0..<missing { padding.append(fill[place % fill.count]) }
      return SQLValue(join(String(padding), String(text)))
    }
  }
}

/// The numeric patterns of `to_char`.
private enum TimeFormat {
  private static let fields = [
    ("YYYY", 4), ("MM", 2), ("DD", 2), ("HH24", 2), ("MI", 2), ("SS", 2), ("MS", 3), ("US", 6),
  ]
  /// Unsupported patterns that begin like a supported one.
  private static let others = ["DDD", "SSSS"]
  /// In bytes. The limit keeps a call short, because a query can be cancelled only between calls.
  private static let longest = 1_000

  static func text(of moment: Int64, as pattern: String) throws(PostgresError) -> String {
    guard pattern.utf8.count <= longest else {
      throw PostgresError(
        .programLimitExceeded, "a pattern of to_char has \(longest) bytes at most")
    }
    let days = floorDivide(moment, by: Timestamp.day)
    let rest = moment - days * Timestamp.day
    let (year, month, day) = Gregorian.date(days + 10_957)
    let seconds = rest / 1_000_000
    let numbers = [
      year, month, day, seconds / 3_600, seconds / 60 % 60, seconds % 60, rest / 1_000 % 1_000,
      rest % 1_000_000,
    ]
    var text = ""
    var left = pattern[...]
    while let character = left.first {
      let start = left.prefix(4).uppercased()
      if let place = fields.firstIndex(where: { start.hasPrefix($0.0) }), year > 0,
        !others.contains(where: { start.hasPrefix($0) })
      {
        text += Timestamp.pad(numbers[place], fields[place].1)
        left = left.dropFirst(fields[place].0.count)
      } else if character == "\"", let end = left.dropFirst().firstIndex(of: "\"") {
        text += left[..<end].dropFirst()
        left = left[end...].dropFirst()
      } else {
        guard !character.isLetter, character != "\"", character != "\\" else {
          let names = fields.map(\.0).joined(separator: ", ")
          throw PostgresError.notOffered("to_char is offered with \(names) and signs between them")
        }
        text.append(character)
        left.removeFirst()
      }
    }
    return text
  }
}
