package import AionModel

extension WallTime {
  /// `2026-03-01T12:34` with more or fewer parts, or a span before `now` such as `1h30m`.
  package init?(_ text: String, now: WallTime) {
    if let span = Self.span(text) {
      self.init(nanosecondsSince1970: now.nanosecondsSince1970 - span)
      return
    }
    let halves = text.split(whereSeparator: { $0 == "T" || $0 == " " })
    guard (1...2).contains(halves.count), let day = Self.days(halves[0]) else { return nil }
    let rest = halves.count == 1 ? "00:00" : halves[1]
    let clock = rest.prefix { !"Z+-".contains($0) }
    guard let time = Self.nanoseconds(clock), let offset = Self.offset(rest[clock.endIndex...])
    else { return nil }
    self.init(nanosecondsSince1970: day * 86_400_000_000_000 + time - offset)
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

  /// The nanoseconds by which a zone is ahead of UTC: nothing, `Z`, `+01`, `+0100` or `-01:00`.
  private static func offset(_ text: Substring) -> Int64? {
    guard !text.isEmpty, text != "Z" else { return 0 }
    let digits = text.dropFirst().filter { $0 != ":" }
    guard text.first != "Z", [2, 4].contains(digits.count), digits.allSatisfy(\.isNumber),
      let size = nanoseconds("\(digits.prefix(2)):\(digits.count == 2 ? "00" : digits.suffix(2))")
    else { return nil }
    return text.first == "-" ? -size : size
  }

  /// The days since 1970. Accepts the years 1700 to 2261, which fit into 64 bits of nanoseconds.
  private static func days(_ text: Substring) -> Int64? {
    let parts = text.split(separator: "-").map { Int64($0) }
    guard parts.count == 3, let year = parts[0], let month = parts[1], let day = parts[2],
      (1700...2261).contains(year), (1...12).contains(month),
      (1...length(of: month, in: year)).contains(day)
    else { return nil }
    return Gregorian.daysSince1970(year, month, day)
  }

  private static func length(of month: Int64, in year: Int64) -> Int64 {
    guard month == 2 else { return [4, 6, 9, 11].contains(month) ? 30 : 31 }
    return year.isMultiple(of: year.isMultiple(of: 100) ? 400 : 4) ? 29 : 28
  }

  private static func nanoseconds(_ text: Substring) -> Int64? {
    let parts = text.split(separator: ":")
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
