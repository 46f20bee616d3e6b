import AionModel

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

extension ScalarFunction {
  static let numbers: [String: ScalarFunction] = {
    var functions: [String: ScalarFunction] = [
      "abs": ScalarFunction([.float8], .float8, sqlite: "abs").giving(.first),
      "sign": ScalarFunction([.float8], .float8, sqlite: "sign").giving(.number),
    ]
    for (name, rule) in [
      ("floor", FloatingPointRoundingRule.down), ("ceil", .up), ("ceiling", .up),
      ("trunc", .towardZero),
    ] {
      functions[name] = ScalarFunction([.float8], .float8) { _, values in
        if case .real(let number) = values[0] { return .real(number.rounded(rule)) }
        return values[0]
      }.giving(.number)
    }
    for name in ["power", "pow"] {
      functions[name] = ScalarFunction([.float8, .float8], .float8) {
        _, values throws(PostgresError) in
        let (base, exponent) = (values[0].real ?? 0, values[1].real ?? 0)
        guard base != 0 || exponent >= 0 else {
          throw PostgresError("2201F", "zero raised to a negative power is undefined")
        }
        guard base >= 0 || exponent == exponent.rounded() else {
          throw PostgresError(
            "2201F",
            "a negative number raised to a non-integer power yields a complex result")
        }
        return .real(pow(base, exponent))
      }.giving(.number)
    }
    functions["sqrt"] = ScalarFunction([.float8], .float8) { _, values throws(PostgresError) in
      guard let number = values[0].real, number >= 0 else {
        throw PostgresError("2201F", "cannot take square root of a negative number")
      }
      return .real(number.squareRoot())
    }.giving(.number)
    functions["date_trunc"] = ScalarFunction([.text, .timestamptz], .timestamptz) {
      _, values throws(PostgresError) in
      try Calendar.truncated(values[1].integer ?? 0, to: values[0].text ?? "")
    }
    functions["date"] = ScalarFunction([.timestamptz], .date) { _, values in
      .integer(Timestamp.beginningOfDay(values[0].integer ?? 0))
    }
    for name in ["date_part", "extract"] {
      functions[name] = ScalarFunction([.text, .timestamptz], .float8) {
        _, values throws(PostgresError) in
        try Calendar.part(values[0].text ?? "", of: values[1].integer ?? 0)
      }
    }
    functions["to_timestamp"] = ScalarFunction([.float8], .timestamptz) {
      _, values throws(PostgresError) in
      let seconds = values[0].real ?? 0
      if seconds.isInfinite { return .integer(seconds < 0 ? .min : .max) }
      guard let moment = Int64(exactly: ((seconds - 946_684_800) * 1e6).rounded()),
        Timestamp.finite.contains(moment)
      else { throw PostgresError("22008", "timestamp out of range: \"\(seconds)\"") }
      return .integer(moment)
    }
    return functions
  }()

  static let arrays: [String: ScalarFunction] = [
    "array_to_string": ScalarFunction(
      [nil, .text, .text], .text, optional: 1, isStrict: false
    ) { _, values throws(PostgresError) in
      guard values[0] != .null, let separator = values[1].text else { return .null }
      let null = values.count > 2 ? values[2].text : nil
      let texts = list(values[0]).compactMap { value in
        value == .null ? null : value.text ?? value.literal
      }
      return try joined(texts, by: separator)
    }.giving(.type(.text), isOfArrays: true),
    "array_length": length, "array_upper": length,
    "array_lower": ScalarFunction([nil, .int4], .int4) { _, values in
      list(values[0]).isEmpty || values[1] != .integer(1) ? .null : .integer(1)
    }.giving(.type(.int4), isOfArrays: true),
    "cardinality": ScalarFunction([nil], .int4) { _, values in SQLValue(list(values[0]).count) }
      .giving(.type(.int4), isOfArrays: true),
    "parse_ident": ScalarFunction([.text], SQLType.text.array ?? .text) {
      _, values throws(PostgresError) in
      let parts = try Parser.parts(ofName: values[0].text ?? "")
      return SQLValue(JSONList.text(of: parts.map { SQLValue($0) }))
    },
    "string_to_array": ScalarFunction(
      [.text, .text], SQLType.text.array ?? .text, isStrict: false
    ) { _, values in
      guard let text = values[0].text else { return .null }
      // A null separator splits the text into characters.
      guard let separator = values[1].text else {
        return SQLValue(JSONList.text(of: text.unicodeScalars.map { SQLValue(String($0)) }))
      }
      let parts = text.isEmpty ? [] : separator.isEmpty ? [text] : text.split(on: separator)
      return SQLValue(JSONList.text(of: parts.map { SQLValue($0) }))
    },
  ]

  private static let length = ScalarFunction([nil, .int4], .int4) { _, values in
    let count = list(values[0]).count
    return count == 0 || values[1] != .integer(1) ? .null : SQLValue(count)
  }.giving(.type(.int4), isOfArrays: true)

  /// Set-returning functions. Each returns its rows as an array.
  static let sets: [String: ScalarFunction] = [
    "unnest": ScalarFunction([nil], .text) { _, values in values[0] }
      .giving(.first, isOfArrays: true),
    // The last argument is the array's lower bound.
    "generate_subscripts": ScalarFunction(
      [nil, .int4, .int4], SQLType.int4.array ?? .text, optional: 1
    ) { _, values in
      let (places, first) = (list(values[0]).indices, values.count > 2 ? values[2].int4 : 0)
      return SQLValue(
        JSONList.text(of: values[1] == .integer(1) ? places.map { SQLValue($0 + first) } : []))
    }.giving(.type(SQLType.int4.array ?? .text), isOfArrays: true),
    "generate_series": ScalarFunction([.int8, .int8, .int8], .int8, optional: 1) {
      _, values throws(PostgresError) in
      let (first, last) = (values[0].integer ?? 0, values[1].integer ?? 0)
      let step = values.count > 2 ? values[2].integer ?? 0 : 1
      guard step != 0 else {
        throw PostgresError(.invalidParameterValue, "step size cannot equal zero")
      }
      let distance = last.subtractingReportingOverflow(first)
      let steps = distance.partialValue.dividedReportingOverflow(by: step)
      guard !distance.overflow, !steps.overflow, steps.partialValue < 1_000_000 else {
        throw PostgresError(.programLimitExceeded, "generate_series gives 1,000,000 rows at most")
      }
      return SQLValue(
        JSONList.text(of: stride(from: first, through: last, by: Int(step)).map { SQLValue($0) }))
    }.giving(.array),
    "pg_partition_ancestors": ScalarFunction([.regclass], SQLType.regclass.array ?? .text) { _, _ in
      SQLValue("[]")
    },
  ]

  static let texts: [String: ScalarFunction] = {
    var functions: [String: ScalarFunction] = [
      "lower": ScalarFunction([.text], .text, sqlite: "lower"),
      "upper": ScalarFunction([.text], .text, sqlite: "upper"),
      "replace": ScalarFunction([.text, .text, .text], .text) { _, values throws(PostgresError) in
        SQLValue(
          try (values[0].text ?? "").replaced(values[1].text ?? "", by: values[2].text ?? ""))
      },
      "strpos": position, "position": position,
      "octet_length": ScalarFunction([.text], .int4) { _, values in
        SQLValue(values[0].text?.utf8.count ?? 0)
      },
      "left": part { text, count in
        count < 0 ? text.dropLast(-count) : text.prefix(count)
      },
      "right": part { text, count in
        count < 0 ? text.dropFirst(-count) : text.suffix(count)
      },
      "reverse": ScalarFunction([.text], .text) { _, values in
        var scalars = String.UnicodeScalarView()
        scalars.append(contentsOf: (values[0].text ?? "").unicodeScalars.reversed())
        return SQLValue(String(scalars))
      },
      "split_part": ScalarFunction([.text, .text, .int4], .text) {
        _, values throws(PostgresError) in
        let parts = (values[0].text ?? "").split(on: values[1].text ?? "")
        let number = values[2].int4
        guard number != 0 else {
          throw PostgresError(.invalidParameterValue, "field position must not be zero")
        }
        let place = number > 0 ? number - 1 : parts.count + number
        return SQLValue(parts.indices.contains(place) ? parts[place] : "")
      },
      "starts_with": ScalarFunction([.text, .text], .bool) { _, values in
        SQLValue((values[0].text ?? "").utf8.starts(with: (values[1].text ?? "").utf8))
      },
      "quote_literal": ScalarFunction([.text], .text) { _, values in
        let text = (values[0].text ?? "").escaping("'", as: "''")
        let escaped = text.escaping("\\", as: "\\\\")
        return SQLValue(text == escaped ? "'\(text)'" : "E'\(escaped)'")
      },
      "quote_ident": ScalarFunction([.text], .text) { _, values in
        let name = values[0].text ?? ""
        return SQLValue(
          name.isPlainName && !Keywords.quoted.contains(name) ? name : name.quotedName)
      },
    ]
    for name in ["length", "char_length", "character_length"] {
      functions[name] = ScalarFunction([.text], .int4, sqlite: "length")
    }
    for name in ["btrim", "ltrim", "rtrim"] {
      functions[name] = ScalarFunction([.text, .text], .text, optional: 1) { _, values in
        let unwanted = Set((values.count > 1 ? values[1].text ?? "" : " ").unicodeScalars)
        var text = (values[0].text ?? "").unicodeScalars[...]
        if name != "rtrim" { text = text.drop(while: unwanted.contains) }
        while name != "ltrim", let last = text.last, unwanted.contains(last) {
          text = text.dropLast()
        }
        return SQLValue(String(Substring(text)))
      }
    }
    for name in ["substring", "substr"] {
      functions[name] = ScalarFunction([.text, .int4, .int4], .text, optional: 1) {
        _, values throws(PostgresError) in
        let scalars = (values[0].text ?? "").unicodeScalars
        let start = values[1].int4 - 1
        let length = values.count > 2 ? values[2].int4 : scalars.count
        guard length >= 0 else {
          throw PostgresError("22011", "negative substring length not allowed")
        }
        let end = values.count > 2 ? start + length : scalars.count
        return SQLValue(
          String(String.UnicodeScalarView(scalars.prefix(max(0, end)).dropFirst(max(0, start)))))
      }
    }
    return functions
  }()

  private static let position = ScalarFunction([.text, .text], .int4) { _, values in
    let (text, part) = (values[0].text ?? "", values[1].text ?? "")
    var place = part.isEmpty ? 0 : nil
    text.search(part) {
      place = $0
      return false
    }
    guard let place else { return .integer(0) }
    return SQLValue(text.utf8.prefix(place).count { !UTF8.isContinuation($0) } + 1)
  }

  /// `left` and `right`. A negative count is the number of characters to drop.
  private static func part(
    _ take: @escaping @Sendable (Substring.UnicodeScalarView, Int) -> Substring.UnicodeScalarView
  ) -> ScalarFunction {
    ScalarFunction([.text, .int4], .text) { _, values in
      let text = (values[0].text ?? "")[...]
      return SQLValue(String(Substring(take(text.unicodeScalars, values[1].int4))))
    }
  }
}

extension SQLValue {
  /// Clamped to the range of PostgreSQL's `integer`.
  fileprivate var int4: Int {
    Int(min(max(integer ?? 0, Int64(Int32.min)), Int64(Int32.max)))
  }
}

extension String {
  /// Whether the name matches `[a-z_][a-z0-9_]*`.
  fileprivate var isPlainName: Bool {
    guard let first = utf8.first, first > UInt8(ascii: "9") else { return false }
    return utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
        UInt8(ascii: "_"):
        true
      default: false
      }
    }
  }
}

/// Fields of timestamps, in UTC.
private enum Calendar {
  private static let day = Timestamp.day
  private static let lengths: [String: Int64] = [
    "microseconds": 1, "milliseconds": 1_000, "second": 1_000_000, "minute": 60_000_000,
    "hour": 3_600_000_000, "day": day,
  ]

  static func truncated(_ moment: Int64, to unit: String) throws(PostgresError) -> SQLValue {
    guard Timestamp.finite.contains(moment) else { return .integer(moment) }
    if let length = lengths[unit.lowercased()] {
      return .integer(floorDivide(moment, by: length) * length)
    }
    let days = floorDivide(moment, by: day)
    // 2000-01-01 was a Saturday; weeks begin on Monday.
    if unit.lowercased() == "week" {
      return .integer((days + 1 - weekday(days)) * day)
    }
    let (year, month, _) = Gregorian.date(days + 10_957)
    let first =
      switch unit.lowercased() {
      case "month": month
      case "quarter": (month - 1) / 3 * 3 + 1
      case "year": Int64(1)
      default: throw .unknownUnit(unit, for: "timestamps")
      }
    return .integer((Gregorian.daysSince1970(year, first, 1) - 10_957) * day)
  }

  static func part(_ name: String, of moment: Int64) throws(PostgresError) -> SQLValue {
    guard Timestamp.finite.contains(moment) else {
      return ["year", "epoch"].contains(name.lowercased())
        ? .real(moment < 0 ? -.infinity : .infinity) : .null
    }
    let days = floorDivide(moment, by: day)
    let rest = moment - days * day
    let (year, month, dayOfMonth) = Gregorian.date(days + 10_957)
    switch name.lowercased() {
    case "year": return .real(Double(year))
    case "quarter": return .real(Double((month + 2) / 3))
    case "month": return .real(Double(month))
    case "day": return .real(Double(dayOfMonth))
    case "hour": return .real(Double(rest / 3_600_000_000))
    case "minute": return .real(Double(rest / 60_000_000 % 60))
    case "second": return .real(Double(rest % 60_000_000) / 1e6)
    case "dow": return .real(Double(((days + 6) % 7 + 7) % 7))
    case "isodow": return .real(Double(weekday(days)))
    case "doy": return .real(Double(days - firstDay(of: year) + 1))
    case "week":
      // An ISO week is numbered by the position of its Thursday in the year.
      let thursday = days + 4 - weekday(days)
      let year = Gregorian.date(thursday + 10_957).0
      return .real(Double((thursday - firstDay(of: year)) / 7 + 1))
    case "epoch":
      let (sum, isTooLate) = moment.addingReportingOverflow(946_684_800_000_000)
      return .real(isTooLate ? Double(moment) / 1e6 + 946_684_800 : Double(sum) / 1e6)
    default: throw .unknownUnit(name, for: "timestamps")
    }
  }

  /// From 1 for Monday to 7.
  private static func weekday(_ days: Int64) -> Int64 { ((days + 5) % 7 + 7) % 7 + 1 }

  /// In days since 2000-01-01.
  private static func firstDay(of year: Int64) -> Int64 {
    Gregorian.daysSince1970(year, 1, 1) - 10_957
  }
}

extension PostgresError {
  /// Distinguishes a PostgreSQL unit that is unsupported here from an invalid unit.
  static func unknownUnit(_ unit: String, for type: String) -> PostgresError {
    let starts = [
      "microsec", "millisec", "second", "minute", "hour", "day", "week", "month", "quarter", "year",
      "decade", "centur", "millenni", "isoyear", "julian", "timezone",
    ]
    return starts.contains(where: unit.lowercased().hasPrefix)
      ? .notOffered("unit \"\(unit)\" is not offered for \(type) here")
      : PostgresError(.invalidParameterValue, "unit \"\(unit)\" not recognized for \(type)")
  }
}
