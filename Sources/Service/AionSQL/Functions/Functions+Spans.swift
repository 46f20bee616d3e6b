import AionModel

extension ScalarFunction {
  /// Operators on times and intervals.
  static let spans: [String: ScalarFunction] = [
    "length": ScalarFunction([.span], .interval) { _, values throws(PostgresError) in
      .integer(try span(values[0]).length())
    },
    // The months, days or microseconds of an interval.
    "span_part": ScalarFunction([.span, .int4], .int8) { _, values throws(PostgresError) in
      let span = try span(values[0])
      return .integer(
        [span.months, span.days, span.time][
          values[1] == .integer(0) ? 0 : values[1] == .integer(1) ? 1 : 2])
    },
    "span": ScalarFunction([.int8, .int8, .int8], .span) { _, values throws(PostgresError) in
      guard let months = values[0].integer, let days = values[1].integer,
        case .integer(let time) = values[2]
      else { throw Interval.outOfRange }
      return try Interval(months: months, days: days, time: time).value
    },
    "span_sum": ScalarFunction([.span, .span, .int4], .span) { _, values throws(PostgresError) in
      try span(values[0]).adding(try span(values[1]), values[2].integer ?? 1).value
    },
    "span_product": ScalarFunction([.span, .float8], .span) { _, values throws(PostgresError) in
      let factor = values[1].real ?? 0
      return try span(values[0]).scaled { $0 * factor }.value
    },
    "span_ratio": ScalarFunction([.span, .float8], .span) { _, values throws(PostgresError) in
      let divisor = values[1].real ?? 0
      guard divisor != 0 else { throw .division }
      return try span(values[0]).scaled { $0 / divisor }.value
    },
    "span_field": ScalarFunction([.text, .span], .float8) { _, values throws(PostgresError) in
      try field(values[0].text ?? "", of: try span(values[1]))
    },
    // Adds an interval to a time, or subtracts it.
    "shifted": ScalarFunction([.timestamptz, .span, .int4], .timestamptz) {
      _, values throws(PostgresError) in
      let (moment, span) = (values[0].integer ?? 0, try span(values[1]))
      guard Timestamp.finite.contains(moment) else { return .integer(moment) }
      return .integer(try Timestamp.moment(moment, shiftedBy: span, values[2].integer ?? 1))
    },
    // Subtracts two times. The last argument is the unit, which is a day for dates.
    "since": ScalarFunction([.timestamptz, .timestamptz, .int8], .int8) {
      _, values throws(PostgresError) in
      let (last, first) = (values[0].integer ?? 0, values[1].integer ?? 0)
      let unit = values[2].integer ?? 1
      guard Timestamp.finite.contains(last), Timestamp.finite.contains(first) else {
        throw PostgresError(
          "22008", "cannot subtract infinite \(unit == 1 ? "timestamps" : "dates")")
      }
      let (span, isTooLong) = last.subtractingReportingOverflow(first)
      guard !isTooLong else { throw Interval.outOfRange }
      return .integer(span / unit)
    },
  ]

  private static func span(_ value: SQLValue) throws(PostgresError) -> Interval {
    guard let span = Interval(value) else {
      throw PostgresError(.internalError, "no interval: \(value)")
    }
    return span
  }

  private static func field(
    _ name: String, of span: Interval
  ) throws(PostgresError) -> SQLValue {
    let seconds = Double(span.time % 60_000_000) / 1e6
    switch name.lowercased() {
    // A year counts as 365.25 days.
    case "epoch":
      let days = Double(span.months / 12) * 365.25 + Double(span.months % 12 * 30 + span.days)
      return .real(days * 86_400 + Double(span.time) / 1e6)
    case "year": return .integer(span.months / 12)
    case "month": return .integer(span.months % 12)
    case "day": return .integer(span.days)
    case "hour": return .integer(span.time / 3_600_000_000)
    case "minute": return .integer(span.time / 60_000_000 % 60)
    case "second": return .real(seconds)
    default: throw .unknownUnit(name, for: "type interval")
    }
  }
}

extension Timestamp {
  /// Adds the months, then the days, then the time. The day is clamped to the end of the month.
  fileprivate static func moment(
    _ moment: Int64, shiftedBy span: Interval, _ sign: Int64
  ) throws(PostgresError) -> Int64 {
    let outOfRange = PostgresError("22008", "timestamp out of range")
    var days = floorDivide(moment, by: day)
    let time = moment - days * day
    if span.months != 0 {
      let (year, month, dayOfMonth) = Gregorian.date(days + daysFrom1970)
      let months = year * 12 + month - 1 + sign * span.months
      let (newYear, newMonth) = (
        floorDivide(months, by: 12), months - floorDivide(months, by: 12) * 12
      )
      let first = Gregorian.daysSince1970(newYear, newMonth + 1, 1)
      let next = Gregorian.daysSince1970(
        newMonth == 11 ? newYear + 1 : newYear, (newMonth + 1) % 12 + 1, 1)
      days = first + min(dayOfMonth, next - first) - 1 - daysFrom1970
    }
    let (start, isTooFar) = (days + sign * span.days).multipliedReportingOverflow(by: day)
    let (sum, isTooLong) = start.addingReportingOverflow(time)
    let (result, isTooLate) = sum.addingReportingOverflow(sign &* span.time)
    guard !isTooFar, !isTooLong, !isTooLate, finite.contains(result) else { throw outOfRange }
    return result
  }

  private static let daysFrom1970: Int64 = 10_957
}
