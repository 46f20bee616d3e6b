import AionModel

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A date as `2030-01-31T12:00:00.25Z`. Foundation's own strategy drops the fraction, so a value
/// that is read back would not equal the one that was stored.
struct StoredDate {
  let date: Date

  private static let wholeSeconds = Date.ISO8601FormatStyle()
  private static let years = Date.distantPast..<Date(timeIntervalSince1970: 253_402_300_800)
}

extension StoredDate: Codable {
  func encode(to encoder: any Encoder) throws {
    let interval = date.timeIntervalSinceReferenceDate
    guard interval.isFinite, Self.years.contains(date) else {
      throw EncodingError.invalidValue(
        date, .init(codingPath: encoder.codingPath, debugDescription: "not in the years 1 to 9999"))
    }
    let seconds = interval.rounded(.down)
    let nanoseconds = min(Int(((interval - seconds) * 1e9).rounded()), 999_999_999)
    try Self.text(ofSeconds: seconds, nanoseconds: nanoseconds).encode(to: encoder)
  }

  init(from decoder: any Decoder) throws {
    var text = try String(from: decoder)
    if let own = text.withUTF8(Self.date(inOwnForm:)) {
      date = own
      return
    }
    let part = text.drop { $0 != "." }.prefix { $0 == "." || $0.isNumber }
    text.removeSubrange(part.startIndex..<part.endIndex)
    guard let fraction = Double("0" + part), let whole = try? Self.wholeSeconds.parse(text) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "write 2030-01-31T12:00:00Z"))
    }
    date = whole + fraction
  }
}

// MARK: - Bounds

extension StoredDate {
  /// The JSON of the earliest text that decodes to this date, and of the first one that does not.
  ///
  /// A `Date` is exact to about 100 ns. So JavaScript's `00.123Z` decodes to a date that this
  /// library writes as `00.123000026Z`, and a bound must cover both.
  var texts: (lowest: [UInt8], end: [UInt8]) {
    let interval = date.timeIntervalSinceReferenceDate
    let seconds = interval.rounded(.down)
    let fraction = interval - seconds
    let own = min(Int((fraction * 1e9).rounded()), 999_999_999)
    let lowest = Int(((fraction - (interval - interval.nextDown) / 2) * 1e9).rounded(.up))
    let highest = Int(((fraction + (interval.nextUp - interval) / 2) * 1e9).rounded(.down))
    func json(_ nanoseconds: Int) -> [UInt8] {
      let carry = nanoseconds < 0 ? -1 : nanoseconds / 1_000_000_000
      let text =
        Self.years.contains(Date(timeIntervalSinceReferenceDate: seconds + Double(carry)))
        ? Self.text(
          ofSeconds: seconds + Double(carry), nanoseconds: nanoseconds - carry * 1_000_000_000)
        : Self.text(ofSeconds: seconds, nanoseconds: carry < 0 ? 0 : 999_999_999)
      return Array("\"\(text)\"".utf8)
    }
    return (json(min(lowest, own)), json(max(highest, own) + 1))
  }
}

// MARK: - The form that this library writes

// Foundation's calendar takes longer for one date than its JSON coders take for a small struct. So
// it gets only the dates that other programs wrote in other forms, and those before 1600, some of
// which it counts by the Julian calendar.
extension StoredDate {
  private static var firstYear: Int64 { 1600 }
  private static var secondsInDay: Int64 { 86_400 }
  private static var pattern: StaticString { "0000-00-00T00:00:00.000000000" }
  /// The place of the dot, or of the Z if there is no fraction.
  private static var wholeLength: Int { 19 }

  /// - Parameter seconds: Whole ones, since Foundation's reference date.
  private static func text(ofSeconds seconds: Double, nanoseconds: Int) -> String {
    let time = Int64(seconds + Date.timeIntervalBetween1970AndReferenceDate)
    let days = floorDivide(time, by: secondsInDay)
    let (year, month, day) = Gregorian.date(days)
    let second = Int(time - days * secondsInDay)
    let text = String(unsafeUninitializedCapacity: pattern.utf8CodeUnitCount + 1) { text in
      var length = pattern.withUTF8Buffer { text.initialize(fromContentsOf: $0) }
      text.putDecimal(Int(year), at: 0..<4)
      text.putDecimal(Int(month), at: 5..<7)
      text.putDecimal(Int(day), at: 8..<10)
      text.putDecimal(second / 3_600, at: 11..<13)
      text.putDecimal(second / 60 % 60, at: 14..<16)
      text.putDecimal(second % 60, at: 17..<19)
      text.putDecimal(nanoseconds, at: 20..<29)
      while text[length - 1] == UInt8(ascii: "0") { length -= 1 }
      if nanoseconds == 0 { length = wholeLength }
      text[length] = UInt8(ascii: "Z")
      return length + 1
    }
    guard year < firstYear else { return text }
    let whole = wholeSeconds.format(Date(timeIntervalSinceReferenceDate: seconds))
    return String(whole.dropLast()) + text.dropFirst(wholeLength)
  }

  private static func date(inOwnForm text: TextBytes) -> Date? {
    func has(_ mark: Unicode.Scalar, at place: Int) -> Bool { text[place] == UInt8(ascii: mark) }
    let end = text.count - 1
    guard (wholeLength...pattern.utf8CodeUnitCount).contains(end), has("-", at: 4),
      has("-", at: 7), has("T", at: 10), has(":", at: 13), has(":", at: 16), has("Z", at: end),
      end == wholeLength || has(".", at: wholeLength),
      let year = text.decimal(at: 0..<4), year >= firstYear, let month = text.decimal(at: 5..<7),
      let day = text.decimal(at: 8..<10), let hour = text.decimal(at: 11..<13), hour < 24,
      let minute = text.decimal(at: 14..<16), minute < 60,
      let second = text.decimal(at: 17..<19), second < 60,
      case let places = min(wholeLength + 1, end)..<end, let digits = text.decimal(at: places)
    else { return nil }
    let written = (year: Int64(year), month: Int64(month), day: Int64(day))
    let days = Gregorian.daysSince1970(written.year, written.month, written.day)
    guard Gregorian.date(days) == written else { return nil }
    let time = days * secondsInDay + Int64(hour * 3_600 + minute * 60 + second)
    let scale = places.reduce(1.0) { scale, _ in scale * 10 }
    return Date(timeIntervalSince1970: Double(time)) + Double(digits) / scale
  }
}
