import AionModel

/// A date, with an optional time and zone, as ISO 8601 and SQL write it.
///
///     2026-03-01     2026-03-01 12:34     2026-03-01T12:34:56.789Z     2026-3-1 9:30 +05:30
///
/// Only the form is checked here, and digits are those of ASCII. The ranges are for the caller to
/// check, because they differ: SQL has the time 24:00 and years of six digits, and `WallTime` has
/// neither.
package struct WrittenTime: Sendable {
  package struct Clock: Sendable {
    package var hour: Int64
    package var minute: Int64
    package var second: Int64 = 0
    /// Digits after the ninth are dropped.
    package var nanosecond: Int64 = 0

    /// Whether minute and second are in range. Second 60 is a leap second.
    package var isInRange: Bool { minute < 60 && second <= 60 }

    /// Since midnight.
    package var nanoseconds: Int64 {
      (hour * 3_600 + minute * 60 + second) * 1_000_000_000 + nanosecond
    }
  }

  /// How far a zone is ahead of UTC.
  package struct Offset: Sendable {
    var sign: Int64 = 1
    package var hours: Int64 = 0
    package var minutes: Int64 = 0

    package var seconds: Int64 { sign * (hours * 3_600 + minutes * 60) }
  }

  package let year: Int64
  /// Nil if the calendar has no such day, such as 30 February.
  package let daysSince1970: Int64?
  package private(set) var clock: Clock?
  /// Nil if no zone is written.
  package private(set) var offset: Offset?

  package init?(_ text: String) {
    var rest = Rest(bytes: Array(text.utf8)[...])
    rest.skipBlanks()
    guard let year = rest.number(digits: 4...6), rest.skip("-"), let month = rest.number(),
      rest.skip("-"), let day = rest.number()
    else { return nil }
    let days = Gregorian.daysSince1970(year, month, day)
    self.year = year
    daysSince1970 = Gregorian.date(days) == (year, month, day) ? days : nil
    let hasLetter = rest.skip("T")
    rest.skipBlanks()
    if hasLetter || rest.beginsWithDigit {
      guard let clock = rest.clock() else { return nil }
      self.clock = clock
      rest.skipBlanks()
    }
    if !rest.bytes.isEmpty {
      guard let offset = rest.offset() else { return nil }
      self.offset = offset
      rest.skipBlanks()
    }
    guard rest.bytes.isEmpty else { return nil }
  }
}

/// The part of the text that has not been read yet.
private struct Rest {
  var bytes: ArraySlice<UInt8>

  var beginsWithDigit: Bool { bytes.first.map(Self.isDigit) ?? false }

  mutating func clock() -> WrittenTime.Clock? {
    guard let hour = number(), skip(":"), let minute = number() else { return nil }
    var clock = WrittenTime.Clock(hour: hour, minute: minute)
    guard skip(":") else { return clock }
    guard let second = number() else { return nil }
    clock.second = second
    guard skip(".") else { return clock }
    let fraction = digits()
    guard !fraction.isEmpty else { return nil }
    clock.nanosecond = Self.value(of: (fraction + "00000000".utf8).prefix(9))
    return clock
  }

  /// `Z`, `UTC`, `+1`, `+01`, `+0130` or `-01:30`.
  mutating func offset() -> WrittenTime.Offset? {
    if skip("Z") || skip("z") || skip("UTC") { return WrittenTime.Offset() }
    let sign: Int64 = skip("-") ? -1 : 1
    guard sign < 0 || skip("+") else { return nil }
    var hours = digits()
    var minutes: ArraySlice<UInt8> = []
    if hours.count > 2 {
      minutes = hours.suffix(2)
      hours = hours.dropLast(2)
    } else if skip(":") {
      minutes = digits()
    }
    guard (1...2).contains(hours.count), [0, 2].contains(minutes.count) else { return nil }
    return .init(sign: sign, hours: Self.value(of: hours), minutes: Self.value(of: minutes))
  }

  mutating func number(digits counts: ClosedRange<Int> = 1...2) -> Int64? {
    let digits = digits()
    return counts.contains(digits.count) ? Self.value(of: digits) : nil
  }

  mutating func skip(_ text: String) -> Bool {
    guard bytes.starts(with: text.utf8) else { return false }
    bytes = bytes.dropFirst(text.utf8.count)
    return true
  }

  mutating func skipBlanks() { bytes = bytes.drop { $0 == UInt8(ascii: " ") } }

  private mutating func digits() -> ArraySlice<UInt8> {
    let digits = bytes.prefix(while: Self.isDigit)
    bytes = bytes.dropFirst(digits.count)
    return digits
  }

  private static func isDigit(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
  }

  private static func value(of digits: ArraySlice<UInt8>) -> Int64 {
    digits.reduce(0) { $0 * 10 + Int64($1 - UInt8(ascii: "0")) }
  }
}
