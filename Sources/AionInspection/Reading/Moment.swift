package import AionModel

/// A position in a log, given by a person as an index or a time.
package enum Moment: Hashable, Sendable {
  case index(LogIndex)
  case time(WallTime)

  /// `120000`; `2026-03-01`, `2026-03-01T12:34`, `2026-03-01T12:34:56.789Z` in UTC; `90s`, `10m`,
  /// `2h` and `3d` before `now`.
  package init?(_ text: String, now: WallTime) {
    if let index = UInt64(text) {
      self = .index(LogIndex(index))
    } else if let time = WallTime(text, now: now) {
      self = .time(time)
    } else {
      return nil
    }
  }
}

extension WallTime {
  /// Parses a time in any form that `Moment` accepts.
  package init?(_ text: String, now: WallTime) {
    let units: [Character: Int64] = ["s": 1, "m": 60, "h": 3_600, "d": 86_400]
    if let unit = text.last.flatMap({ units[$0] }), let count = Int64(text.dropLast()), count >= 0 {
      let (span, isTooLong) = count.multipliedReportingOverflow(by: unit * 1_000_000_000)
      guard !isTooLong else { return nil }
      self.init(nanosecondsSince1970: now.nanosecondsSince1970 - span)
      return
    }
    let halves = text.split(whereSeparator: { $0 == "T" || $0 == " " })
    guard (1...2).contains(halves.count), let day = Self.days(halves[0]) else { return nil }
    guard let time = halves.count == 1 ? 0 : Self.nanoseconds(halves[1]) else { return nil }
    self.init(nanosecondsSince1970: day * 86_400_000_000_000 + time)
  }

  /// The days since 1970. Accepts the years 1700 to 2261, which fit into 64 bits of nanoseconds.
  private static func days(_ text: Substring) -> Int64? {
    let parts = text.split(separator: "-").map { Int64($0) }
    guard parts.count == 3, let year = parts[0], let month = parts[1], let day = parts[2],
      (1700...2261).contains(year), (1...12).contains(month),
      (1...length(of: month, in: year)).contains(day)
    else { return nil }
    // Years are counted from March, so that a leap day is the last day of its year.
    let shifted = month > 2 ? year : year - 1
    let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
    return shifted * 365 + shifted / 4 - shifted / 100 + shifted / 400 + dayOfYear - 719_468
  }

  private static func length(of month: Int64, in year: Int64) -> Int64 {
    guard month == 2 else { return [4, 6, 9, 11].contains(month) ? 30 : 31 }
    return year.isMultiple(of: year.isMultiple(of: 100) ? 400 : 4) ? 29 : 28
  }

  private static func nanoseconds(_ text: Substring) -> Int64? {
    let clock = text.hasSuffix("Z") ? text.dropLast() : text
    let parts = clock.split(separator: ":")
    guard (2...3).contains(parts.count), let hour = Int64(parts[0]), let minute = Int64(parts[1]),
      (0...23).contains(hour), (0...59).contains(minute)
    else { return nil }
    let seconds = parts.count == 3 ? parts[2].split(separator: ".") : ["0"]
    guard (1...2).contains(seconds.count), let second = Int64(seconds[0]), (0...60).contains(second)
    else { return nil }
    let fraction = seconds.count == 2 ? seconds[1].prefix(9) : "0"
    guard let part = Int64(fraction), part >= 0 else { return nil }
    let scale = (fraction.count..<9).reduce(Int64(1)) { scale, _ in scale * 10 }
    return (hour * 3_600 + minute * 60 + second) * 1_000_000_000 + part * scale
  }
}
