import AionModel
import AionRPC
import AionText
import ArgumentParser

/// The start of a certificate's validity, as a person writes it.
struct StartTime: ExpressibleByArgument {
  let time: WallTime

  /// 1950 to 2149, in seconds since 1970. A certificate is valid for a century at most, and
  /// `WallTime` ends in 2262.
  private static let range: Range<Int64> = -631_152_000..<5_680_281_600

  /// `2026-03-01`, or `2026-03-01T12:00:00Z`. A time without a zone is in UTC.
  init?(argument: String) {
    guard let found = WallTime(written: argument), Self.range.contains(found.wholeSeconds) else {
      return nil
    }
    time = WallTime(nanosecondsSince1970: found.wholeSeconds * 1_000_000_000)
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
