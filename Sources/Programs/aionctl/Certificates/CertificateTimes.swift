import AionModel
import AionRPC
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The start of a certificate's validity, as a person writes it.
struct StartTime: ExpressibleByArgument {
  let time: WallTime

  /// 1950 to 2149, in seconds since 1970. A certificate is valid for a century at most, and
  /// `WallTime` ends in 2262.
  private static let range = -631_152_000..<5_680_281_600.0

  /// `2026-03-01`, or `2026-03-01T12:00:00Z`.
  init?(argument: String) {
    let date = Date.ISO8601FormatStyle()
    guard
      let found = (try? date.parse(argument)) ?? (try? date.year().month().day().parse(argument)),
      Self.range.contains(found.timeIntervalSince1970)
    else { return nil }
    let seconds = Int64(found.timeIntervalSince1970)
    time = WallTime(nanosecondsSince1970: seconds * 1_000_000_000)
  }
}

extension WallTime {
  /// Since 1970. A certificate has no fractions of seconds.
  var wholeSeconds: Int64 { nanosecondsSince1970 / 1_000_000_000 }

  /// From an hour before this time, because clocks differ, until so many days after it.
  func validity(days: Int) -> ClosedRange<WallTime> {
    advanced(bySeconds: -3_600)...advanced(bySeconds: Int64(days) * 86_400)
  }

  private func advanced(bySeconds seconds: Int64) -> WallTime {
    WallTime(nanosecondsSince1970: nanosecondsSince1970 + seconds * 1_000_000_000)
  }

  /// Complete days until this time; 0 if it has passed.
  var daysLeft: UInt64 {
    let left = nanosecondsSince1970 - WallTime.now.nanosecondsSince1970
    return UInt64(max(0, left) / 86_400_000_000_000)
  }

  /// `2026-03-01`
  var day: String { String(description.prefix { $0 != "T" }) }
}
