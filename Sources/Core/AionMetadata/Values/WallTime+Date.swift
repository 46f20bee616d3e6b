public import AionModel

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension WallTime {
  /// Dates before 1678 and after 2261 become the earliest and the latest time.
  public init(_ date: Date) {
    let seconds = Double.minimum(Double.maximum(date.timeIntervalSinceReferenceDate, -1e11), 1e11)
    self =
      WallTime.epoch + (.seconds(Date.timeIntervalBetween1970AndReferenceDate) + .seconds(seconds))
  }

  /// A `Date` is exact to about 0.1 µs.
  public var date: Date {
    let (seconds, rest) = nanosecondsSince1970.quotientAndRemainder(dividingBy: 1_000_000_000)
    return Date(timeIntervalSince1970: Double(seconds)) + Double(rest) / 1e9
  }

  /// A later time; at most the latest one.
  public static func + (time: WallTime, duration: Duration) -> WallTime {
    let nanoseconds = Int128(time.nanosecondsSince1970) + duration.attoseconds / 1_000_000_000
    return WallTime(nanosecondsSince1970: Int64(clamping: nanoseconds))
  }

  /// An earlier time; at least the earliest one.
  public static func - (time: WallTime, duration: Duration) -> WallTime {
    time + (.zero - duration)
  }
}
