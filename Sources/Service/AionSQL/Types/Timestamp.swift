package import AionModel
import AionText

/// Timestamps as PostgreSQL represents them: microseconds since 2000-01-01 00:00 UTC.
package enum Timestamp {
  /// In microseconds.
  static let day: Int64 = 86_400_000_000
  private static let secondsFrom1970: Int64 = 946_684_800
  /// As in PostgreSQL.
  private static let largestOffsetHours: Int64 = 15

  /// From 4714-11-24 BC to the end of 294276, as in PostgreSQL.
  static let finite: ClosedRange<Int64> = -211_813_488_000_000_000...9_223_371_331_199_999_999

  /// The longest text of a time or an interval, in bytes after collapsing white space. PostgreSQL
  /// accepts no longer one.
  static let longestText = 256

  /// `2026-01-02 03:04:05.25+00`, without the zone or the time if the type has none.
  package static func text(of moment: Int64, as type: SQLType = .timestamptz) -> String {
    guard finite.contains(moment) else { return moment < 0 ? "-infinity" : "infinity" }
    let days = floorDivide(moment, by: day)
    let rest = moment - days * day
    let (year, month, dayOfMonth) = Gregorian.date(days + 10_957)
    let era = year > 0 ? "" : " BC"
    let text = "\(pad(year > 0 ? year : 1 - year, 4))-\(pad(month, 2))-\(pad(dayOfMonth, 2))"
    if type == .date { return text + era }
    return "\(text) \(clock(UInt64(rest)))" + (type == .timestamptz ? "+00" : "") + era
  }

  /// Parses `2026-01-02` or `2026-01-02 03:04[:05[.25]]`, with an optional offset such as `Z`,
  /// `+02` or `+02:30`. The default is UTC. As in PostgreSQL, only `timestamptz` applies the
  /// offset.
  static func read(
    _ text: String, as type: SQLType = .timestamptz
  ) throws(PostgresError) -> Int64 {
    if text == "infinity" { return .max }
    if text == "-infinity" { return .min }
    let words = ["now", "today", "tomorrow", "yesterday", "epoch"]
    if let word = words.first(where: text.prefix(longestText).lowercased().trimmed.hasPrefix) {
      throw PostgresError.notOffered(
        "'\(word)' is not offered as a time here",
        hint: "Use now(), current_date - 1 or to_timestamp(0).")
    }
    let short = text.withSingleBlanks
    guard short.utf8.count <= longestText, let written = WrittenTime(short) else {
      throw type.invalidTime(text)
    }
    var outOfRange: PostgresError {
      PostgresError("22008", "date/time field value out of range: \"\(text)\"")
    }
    // A seventh digit of the fraction rounds the sixth.
    let time = ((written.clock?.nanoseconds ?? 0) + 500) / 1_000
    guard written.clock?.isInRange != false, time <= day else { throw outOfRange }
    if let offset = written.offset, offset.hours > largestOffsetHours || offset.minutes >= 60 {
      throw PostgresError("22009", "time zone displacement out of range: \"\(text)\"")
    }
    guard (1...294_276).contains(written.year), let days = written.daysSince1970 else {
      throw outOfRange
    }
    let offset = type == .timestamptz ? written.offset?.seconds ?? 0 : 0
    let midnight = (days * 86_400 - secondsFrom1970 - offset) * 1_000_000
    let moment = type == .date ? midnight : midnight + time
    guard finite.contains(moment) else { throw outOfRange }
    return moment
  }

  static func beginningOfDay(_ moment: Int64) -> Int64 {
    finite.contains(moment) ? floorDivide(moment, by: day) * day : moment
  }

  /// The binary format of a date: days since 2000-01-01.
  static func number(ofDay moment: Int64) -> Int32 {
    guard finite.contains(moment) else { return moment < 0 ? .min : .max }
    return Int32(floorDivide(moment, by: day))
  }

  /// - Returns: nil if the day is outside the range of timestamps.
  static func moment(ofDay number: Int32) -> Int64? {
    if number == .max { return .max }
    if number == .min { return .min }
    let moment = Int64(number).multipliedReportingOverflow(by: day)
    return moment.overflow || !finite.contains(moment.partialValue) ? nil : moment.partialValue
  }

  /// Formats microseconds as `03:04:05.25`.
  static func clock(_ time: UInt64) -> String {
    let seconds = Int64(time / 1_000_000)
    return "\(pad(seconds / 3_600, 2)):\(pad(seconds / 60 % 60, 2)):\(pad(seconds % 60, 2))"
      + fraction(of: time)
  }

  /// The fraction of a second without trailing zeros, such as `.25`. Empty for whole seconds.
  static func fraction(of time: UInt64) -> String {
    guard time % 1_000_000 > 0 else { return "" }
    var digits = pad(Int64(time % 1_000_000), 6)
    while digits.last == "0" { digits.removeLast() }
    return ".\(digits)"
  }

  static func pad(_ number: Int64, _ width: Int) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}

extension SQLType {
  fileprivate func invalidTime(_ text: String) -> PostgresError {
    PostgresError(
      "22007", "invalid input syntax for type \(title): \"\(text)\"",
      hint: "Write it as \(Timestamp.text(of: 0, as: self)).")
  }
}

extension WallTime {
  private static let from1970: Int64 = 946_684_800_000_000

  init(microsecondsSince2000 microseconds: Int64) {
    let (sum, _) = microseconds.addingReportingOverflow(Self.from1970)
    let (nanoseconds, isTooLarge) = sum.multipliedReportingOverflow(by: 1_000)
    self.init(nanosecondsSince1970: isTooLarge ? (sum < 0 ? .min : .max) : nanoseconds)
  }

  package var microsecondsSince2000: Int64 {
    floorDivide(nanosecondsSince1970, by: 1_000) - Self.from1970
  }
}
