/// Months and days, whose lengths vary, and microseconds.
struct Interval: Hashable {
  var months: Int64 = 0
  var days: Int64 = 0
  var time: Int64 = 0

  static let daysOfMonth: Int64 = 30

  /// Splits microseconds into days and time.
  init(_ span: Int64) { (days, time) = span.quotientAndRemainder(dividingBy: Timestamp.day) }

  init(months: Int64, days: Int64, time: Int64) throws(PostgresError) {
    guard Int32(exactly: months) != nil, Int32(exactly: days) != nil else { throw Self.outOfRange }
    (self.months, self.days, self.time) = (months, days, time)
  }

  static let outOfRange = PostgresError("22008", "interval out of range")

  /// The length in microseconds by which PostgreSQL compares intervals: a month has 30 days, and a
  /// day 24 hours.
  func length() throws(PostgresError) -> Int64 {
    let days = days + months * Self.daysOfMonth
    let (span, isTooMany) = days.multipliedReportingOverflow(by: Timestamp.day)
    let (length, isTooLong) = span.addingReportingOverflow(time)
    guard !isTooMany, !isTooLong else { throw Self.outOfRange }
    return length
  }

  /// Whether the length alone determines the text. `SQLType.interval` holds only such values.
  var isPlain: Bool { (try? Interval(length())) == self }

  // MARK: - Text

  /// PostgreSQL's default style: `1 mon -2 days +03:04:05.6`.
  var text: String {
    var parts: [String] = []
    var isAfterMinus = false
    for (number, unit) in [(months / 12, "year"), (months % 12, "mon"), (days, "day")]
    where number != 0 {
      let plus = isAfterMinus && number > 0 ? "+" : ""
      parts.append("\(plus)\(number) \(unit)\(number == 1 ? "" : "s")")
      isAfterMinus = number < 0
    }
    if time != 0 || parts.isEmpty {
      let sign = time < 0 ? "-" : isAfterMinus ? "+" : ""
      parts.append(sign + Timestamp.clock(time.magnitude))
    }
    return parts.joined(separator: " ")
  }

  /// ISO 8601, with a sign on each number: `P1M-2DT3H4M5.6S`.
  var isoText: String {
    let written = { (parts: [(number: Int64, unit: String)]) in
      parts.filter { $0.number != 0 }.map { "\($0.number)\($0.unit)" }.joined()
    }
    let date = written([(months / 12, "Y"), (months % 12, "M"), (days, "D")])
    var clock = written([(time / 3_600_000_000, "H"), (time / 60_000_000 % 60, "M")])
    let rest = abs(time % 60_000_000)
    if rest > 0 || date.isEmpty && clock.isEmpty {
      clock += "\(time < 0 ? "-" : "")\(rest / 1_000_000)\(Timestamp.fraction(of: time.magnitude))S"
    }
    return "P\(date)\(clock.isEmpty ? "" : "T")\(clock)"
  }

  /// Each unit is given in the largest of months, days and microseconds that divides it.
  private static let units: [(names: Set<String>, months: Double, days: Double, time: Double)] = [
    (["y", "yr", "yrs", "year", "years"], 12, 0, 0), (["mon", "mons", "month", "months"], 1, 0, 0),
    (["w", "week", "weeks"], 0, 7, 0), (["d", "day", "days"], 0, 1, 0),
    (["h", "hr", "hrs", "hour", "hours"], 0, 0, 3.6e9),
    (["m", "min", "mins", "minute", "minutes"], 0, 0, 6e7),
    (["", "s", "sec", "secs", "second", "seconds"], 0, 0, 1e6),
    (["ms", "msec", "msecs", "millisecond", "milliseconds"], 0, 0, 1e3),
    (["us", "usec", "usecs", "microsecond", "microseconds"], 0, 0, 1),
  ]

  init(_ text: String) throws(PostgresError) {
    let pattern = #/\s*([+\-]?)([\d.:]+)\s*([a-z]*)/#
    let short = text.lowercased().withSingleBlanks
    guard short.utf8.count <= Timestamp.longestText else { throw Self.invalid(text) }
    let words = short.matches(of: pattern)
    guard !words.isEmpty, short.replacing(pattern, with: "").isEmpty else {
      throw Self.invalid(text)
    }
    var (months, days, time) = (0.0, 0.0, 0.0)
    var known: Set<Int> = []
    for (place, word) in words.enumerated() {
      let sign: Double = word.1 == "-" ? -1 : 1
      if word.2.contains(":") {
        guard place == words.count - 1, time == 0, word.3.isEmpty, let clock = Self.clock(word.2)
        else { throw Self.invalid(text) }
        time = sign * clock
        continue
      }
      guard let number = Double(word.2), !word.3.isEmpty || words.count == 1,
        let place = Self.units.firstIndex(where: { $0.names.contains(String(word.3)) }),
        known.insert(place).inserted
      else { throw Self.invalid(text) }
      let unit = Self.units[place]
      // Years round to whole months. Fractions of a month become days, and fractions of a day time.
      let ofMonths = sign * number * unit.months
      let wholeMonths = ofMonths.rounded(
        unit.months == 12 ? .toNearestOrAwayFromZero : .towardZero)
      let rest = unit.months == 12 ? 0 : (ofMonths - wholeMonths) * Double(Self.daysOfMonth)
      let ofDays = Self.exact(rest) + sign * number * unit.days
      months += wholeMonths
      days += ofDays.rounded(.towardZero)
      time += Self.exact(ofDays - ofDays.rounded(.towardZero)) * Double(Timestamp.day)
      time += sign * number * unit.time
    }
    guard let months = Int64(exactly: months), let days = Int64(exactly: days),
      let time = Int64(exactly: time.rounded())
    else { throw Self.invalid(text) }
    try self.init(months: months, days: days, time: time)
  }

  /// `2:03` is hours and minutes, `2:03.5` minutes and seconds, `2:03:04.5` all three.
  private static func clock(_ text: Substring) -> Double? {
    var parts = text.split(separator: ":", omittingEmptySubsequences: false)
    if parts.count == 2 { parts = parts[1].contains(".") ? ["0"] + parts : parts + ["0"] }
    guard parts.count == 3, !parts[0].contains("."), !parts[1].contains("."),
      let hours = Double(parts[0]), let minutes = Double(parts[1]), let seconds = Double(parts[2]),
      minutes < 60, seconds <= 60
    else { return nil }
    return hours * 3.6e9 + minutes * 6e7 + seconds * 1e6
  }

  private static func invalid(_ text: String) -> PostgresError {
    PostgresError(
      "22007", "invalid input syntax for type interval: \"\(text)\"",
      hint: "Write it as 1 month 2 days 3 hours, or 03:04:05.")
  }

  /// Rounds to a millionth, as PostgreSQL does before it takes whole days.
  private static func exact(_ number: Double) -> Double { (number * 1e6).rounded() / 1e6 }

  // MARK: - Arithmetic

  func adding(_ other: Interval, _ sign: Int64) throws(PostgresError) -> Interval {
    let (sum, isTooLong) =
      sign < 0
      ? time.subtractingReportingOverflow(other.time) : time.addingReportingOverflow(other.time)
    guard !isTooLong else { throw Self.outOfRange }
    return try Interval(
      months: months + sign * other.months, days: days + sign * other.days, time: sum)
  }

  /// Fractions of a month become days, and fractions of a day become time.
  func scaled(_ scale: (Double) -> Double) throws(PostgresError) -> Interval {
    let (ofMonths, ofDays) = (scale(Double(months)), scale(Double(days)))
    let (wholeMonths, wholeDays) = (ofMonths.rounded(.towardZero), ofDays.rounded(.towardZero))
    let daysOfRest = Self.exact((ofMonths - wholeMonths) * Double(Self.daysOfMonth))
    let wholeRest = daysOfRest.rounded(.towardZero)
    var seconds = Self.exact((ofDays - wholeDays + daysOfRest - wholeRest) * 86_400)
    let more = (seconds / 86_400).rounded(.towardZero)
    seconds -= more * 86_400
    guard let months = Int64(exactly: wholeMonths),
      let days = Int64(exactly: wholeDays + wholeRest + more),
      let time = Int64(exactly: (scale(Double(time)) + seconds * 1e6).rounded(.toNearestOrEven))
    else { throw Self.outOfRange }
    return try Interval(months: months, days: days, time: time)
  }
}

extension Interval {
  /// The representation of `SQLType.span` in a running query.
  var value: SQLValue { SQLValue("\(months) \(days) \(time)") }

  /// - Parameter value: Of the type `interval` or `span`.
  init?(_ value: SQLValue) {
    if let span = value.integer {
      self.init(span)
      return
    }
    let parts = (value.text ?? "").split(separator: " ").compactMap { Int64($0) }
    guard parts.count == 3 else { return nil }
    self.init(0)
    (months, days, time) = (parts[0], parts[1], parts[2])
  }
}
