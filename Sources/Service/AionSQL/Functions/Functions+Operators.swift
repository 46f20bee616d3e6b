import AionModel

extension ScalarFunction {
  /// Operators and SQL constructs that have no equivalent in SQLite.
  static let operators: [String: ScalarFunction] = {
    var functions: [String: ScalarFunction] = [
      "cast": ScalarFunction([nil, .oid, .oid], .text) { context, values throws(PostgresError) in
        guard let from = SQLType[id: values[1].oid], let to = SQLType[id: values[2].oid]
        else { return .null }
        return try cast(values[0], from, to, context.style)
      },
      "like": like { $0 }, "ilike": like(\.asciiSmall),
      "matches": matching(ignoringCase: false), "imatches": matching(ignoringCase: true),
      "similar": ScalarFunction([.text, .text, .text], .bool, optional: 1) {
        context, values throws(PostgresError) in
        let pattern = try SimilarPattern.regular(
          values[1].text ?? "", escape: values.count > 2 ? values[2].text ?? "" : "\\")
        return SQLValue(
          try context.patterns.matches(values[0].text ?? "", pattern, ignoringCase: false))
      },
      "quotient": division { $0.dividedReportingOverflow(by: $1) },
      "remainder": division { ($0.remainderReportingOverflow(dividingBy: $1).partialValue, false) },
      "ratio": ScalarFunction([.float8, .float8], .float8) { _, values throws(PostgresError) in
        guard let divisor = values[1].real, divisor != 0 else { throw .division }
        return .real((values[0].real ?? 0) / divisor)
      },
      "greatest": extreme { SQLValue.precedes($1, $0) },
      "least": extreme { SQLValue.precedes($0, $1) },
      "concat": ScalarFunction([], .text, isStrict: false) {
        _, values throws(PostgresError) in
        try joined(values.compactMap(\.text), by: "")
      },
      "concat_ws": ScalarFunction([], .text, isStrict: false) {
        _, values throws(PostgresError) in
        guard let separator = values.first?.text else { return .null }
        return try joined(values.dropFirst().compactMap(\.text), by: separator)
      },
      "limit": ScalarFunction([.int8, .int8], .int8, isStrict: false) {
        _, values throws(PostgresError) in
        guard let limit = values[0].integer else { return values[1] }
        guard limit >= 0 else { throw PostgresError("2201W", "LIMIT must not be negative") }
        return .integer(limit)
      },
    ]
    // Arguments: the count of `ntile` or `nth_value`, and the function's name.
    functions["positive"] = ScalarFunction([.int8, .text], .int8) {
      _, values throws(PostgresError) in
      if let count = values[0].integer, count > 0 { return values[0] }
      let name = values[1].text ?? ""
      throw PostgresError(
        name == "ntile" ? "22014" : "22016", "argument of \(name) must be greater than zero")
    }
    // Arguments: a time, a count of units to add, and the unit's length.
    functions["later"] = ScalarFunction([.timestamptz, .int8, .int8], .timestamptz) {
      _, values throws(PostgresError) in
      let (moment, length) = (values[0].integer ?? 0, values[2].integer ?? 1)
      guard Timestamp.finite.contains(moment) else { return .integer(moment) }
      // SQLite turns an integer that overflows into a double.
      if let count = values[1].integer {
        let (span, isTooLong) = count.multipliedReportingOverflow(by: length)
        let (sum, isTooLate) = moment.addingReportingOverflow(span)
        if !isTooLong, !isTooLate, Timestamp.finite.contains(sum) { return .integer(sum) }
      }
      throw PostgresError("22008", "\(length == 1 ? "timestamp" : "date") out of range")
    }
    functions["even"] = ScalarFunction([.float8], .float8) { _, values in
      values[0].real.map { .real($0.rounded(.toNearestOrEven)) } ?? .null
    }
    functions["rounded_time"] = ScalarFunction([.timestamptz, .int4], .timestamptz) { _, values in
      let (moment, digits) = (values[0].integer ?? 0, min(max(0, values[1].integer ?? 6), 6))
      guard Timestamp.finite.contains(moment) else { return .integer(moment) }
      let unit = (digits..<6).reduce(into: 1 as Int64) { unit, _ in unit *= 10 }
      return .integer(floorDivide(moment + unit / 2, by: unit) * unit)
    }
    // Converts the elements of an array to their text format.
    functions["texts"] = ScalarFunction([nil, .int4], .text) {
      context, values throws(PostgresError) in
      let type = SQLType[id: values[1].oid] ?? .text
      var texts: [SQLValue] = []
      for value in list(values[0]) {
        texts.append(SQLValue(try type.text(of: value, in: context.style)))
      }
      return SQLValue(JSONList.text(of: texts))
    }
    functions["array"] = ScalarFunction([], .text, isStrict: false) { _, values in
      SQLValue(JSONList.text(of: values))
    }
    // Parses a double that was passed through SQLite as text.
    functions["real"] = ScalarFunction([nil], .float8) { _, values in
      values[0].text.flatMap { Double($0) }.map { .real($0) } ?? values[0]
    }
    // Converts the doubles of an array to text, which SQLite passes on unchanged.
    functions["written"] = ScalarFunction([nil], .text) { _, values in
      let written = list(values[0]).map { value in
        if case .real(let number) = value { SQLValue.text("\(number)") } else { value }
      }
      return SQLValue(JSONList.text(of: written))
    }
    functions["element"] = ScalarFunction([nil, .int8], .text) { _, values in
      let elements = list(values[0])
      let place = Int(values[1].integer ?? -1)
      return elements.indices.contains(place) ? elements[place] : .null
    }
    // Zips arrays: the first elements of all of them, then the second elements, and so on.
    functions["abreast"] = ScalarFunction([], .text, isStrict: false) { _, values in
      let lists = values.map(list)
      let rows = (0..<(lists.map(\.count).max() ?? 0)).map { place in
        JSONList.text(of: lists.map { place < $0.count ? $0[place] : .null })
      }
      return SQLValue("[\(rows.joined(separator: ","))]")
    }
    functions["joined"] = ScalarFunction([nil, nil], .text, isStrict: false) { _, values in
      values.allSatisfy { $0 == .null } ? .null : SQLValue(JSONList.text(of: values.flatMap(list)))
    }
    functions["contains"] = ScalarFunction([nil, nil], .bool) { _, values in
      // Null equals nothing, so no array contains it.
      SQLValue(Set(list(values[1])).isSubset(of: list(values[0]).filter { $0 != .null }))
    }
    functions["overlaps"] = ScalarFunction([nil, nil], .bool) { _, values in
      SQLValue(!Set(list(values[0])).isDisjoint(with: list(values[1]).filter { $0 != .null }))
    }
    return functions
  }()

  private static func cast(
    _ value: SQLValue, _ from: SQLType, _ to: SQLType, _ style: TextStyle
  ) throws(PostgresError) -> SQLValue {
    if value == .null { return .null }
    // Casts each element, because vectors and arrays have different text formats.
    if let from = from.element, let to = to.element {
      var elements: [SQLValue] = []
      for element in list(value) { elements.append(try cast(element, from, to, style)) }
      return .text(JSONList.text(of: elements))
    }
    if from.kind == .float, to.kind == .integer, case .real(let number) = value {
      // Halves round to even for floating-point types, and away from zero for `numeric`.
      let rounded = number.rounded(from == .numeric ? .toNearestOrAwayFromZero : .toNearestOrEven)
      guard let whole = Int64(exactly: rounded) else {
        throw PostgresError(.numericValueOutOfRange, "\(to.title) out of range")
      }
      return try to.value(of: "\(whole)")
    }
    if from.kind == .time, to.kind == .time, let moment = value.integer {
      return .integer(to == .date ? Timestamp.beginningOfDay(moment) : moment)
    }
    if from == .bool { return SQLValue(value == .integer(0) ? "false" : "true") }
    if to == .interval { return try SQLType.span.value(of: try from.text(of: value) ?? "") }
    return try to.value(of: try from.text(of: value, in: style) ?? "")
  }

  /// Checks the length first: a few long texts could exhaust memory.
  static func joined(
    _ texts: [String], by separator: String
  ) throws(PostgresError) -> SQLValue {
    let length = texts.reduce(0) { $0 + $1.utf8.count + separator.utf8.count }
    guard length - separator.utf8.count <= QueryRun.longestValue else { throw .tooLong }
    return SQLValue(texts.joined(separator: separator))
  }

  static func list(_ value: SQLValue) -> [SQLValue] { value.text.flatMap(JSONList.values) ?? [] }

  private static func like(_ fold: @escaping @Sendable (String) -> String) -> ScalarFunction {
    ScalarFunction([.text, .text, .text], .bool, optional: 1) {
      context, values throws(PostgresError) in
      SQLValue(
        try LikePattern.matches(
          fold(values[0].text ?? ""), fold(values[1].text ?? ""),
          escape: values.count > 2 ? values[2].text ?? "" : "\\", context.cancellation))
    }
  }

  private static func matching(ignoringCase: Bool) -> ScalarFunction {
    ScalarFunction([.text, .text], .bool) { context, values throws(PostgresError) in
      SQLValue(
        try context.patterns.matches(
          values[0].text ?? "", values[1].text ?? "", ignoringCase: ignoringCase))
    }
  }

  private static func division(
    _ divide: @escaping @Sendable (Int64, Int64) -> (partialValue: Int64, overflow: Bool)
  ) -> ScalarFunction {
    ScalarFunction([.int8, .int8], .int8) { _, values throws(PostgresError) in
      guard let divisor = values[1].integer, divisor != 0 else { throw .division }
      let (result, isTooLarge) = divide(values[0].integer ?? 0, divisor)
      guard !isTooLarge else { throw PostgresError(.numericValueOutOfRange, "bigint out of range") }
      return .integer(result)
    }
  }

  private static func extreme(
    _ isBetter: @escaping @Sendable (SQLValue, SQLValue) -> Bool
  ) -> ScalarFunction {
    ScalarFunction([], .text, isStrict: false) { _, values in
      var best = SQLValue.null
      for value in values where value != .null {
        if best == .null || isBetter(value, best) { best = value }
      }
      return best
    }
  }
}
