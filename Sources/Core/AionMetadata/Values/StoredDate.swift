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
    var digits = String(1_000_000_000 + nanoseconds).dropFirst()
    while digits.last == "0" { digits.removeLast() }
    let whole = Self.wholeSeconds.format(Date(timeIntervalSinceReferenceDate: seconds))
    try (digits.isEmpty ? whole : "\(whole.dropLast()).\(digits)Z").encode(to: encoder)
  }

  init(from decoder: any Decoder) throws {
    var text = try String(from: decoder)
    let part = text.drop { $0 != "." }.prefix { $0 == "." || $0.isNumber }
    text.removeSubrange(part.startIndex..<part.endIndex)
    guard let fraction = Double("0" + part), let whole = try? Self.wholeSeconds.parse(text) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "write 2030-01-31T12:00:00Z"))
    }
    date = whole + fraction
  }
}
