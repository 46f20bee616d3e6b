package import AionModel

extension WallTime {
  /// `2026-03-01T12:34` with more or fewer parts, or a span before `now` such as `1h30m`.
  package init?(_ text: String, now: WallTime) {
    if let span = Self.span(text) {
      self.init(nanosecondsSince1970: now.nanosecondsSince1970 - span)
      return
    }
    self.init(written: text)
  }

  /// `2026-03-01T12:34` with more or fewer parts (`WrittenTime`); in UTC unless it names a zone.
  /// Nil outside the years 1677 to 2262, which fit into 64 bits of nanoseconds.
  package init?(written text: String) {
    guard let written = WrittenTime(text), let days = written.daysSince1970 else { return nil }
    if let clock = written.clock {
      guard clock.hour < 24, clock.isInRange else { return nil }
    }
    if let offset = written.offset {
      // In `2026-03-01-05`, the last number was hardly meant as a zone.
      guard written.clock != nil, offset.hours < 24, offset.minutes < 60 else { return nil }
    }
    let seconds = Int128(days * 86_400 - (written.offset?.seconds ?? 0))
    let nanoseconds = seconds * 1_000_000_000 + Int128(written.clock?.nanoseconds ?? 0)
    guard let exact = Int64(exactly: nanoseconds) else { return nil }
    self.init(nanosecondsSince1970: exact)
  }

  /// The nanoseconds of numbers with units.
  private static func span(_ text: String) -> Int64? {
    let units: [Character: Int64] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
    var (rest, seconds) = (text[...], Int64(0))
    repeat {
      let digits = rest.prefix(while: \.isNumber)
      rest = rest[digits.endIndex...]
      guard let count = UInt32(digits), let unit = rest.popFirst().flatMap({ units[$0] }) else {
        return nil
      }
      seconds += Int64(count) * unit
      guard seconds <= Int64.max / 1_000_000_000 else { return nil }
    } while !rest.isEmpty
    return seconds * 1_000_000_000
  }
}
