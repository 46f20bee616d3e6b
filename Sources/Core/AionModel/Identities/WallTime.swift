/// A time by the wall clock, in nanoseconds since 1970-01-01T00:00:00Z.
///
/// Only a leader reads a clock, and puts the time into a command (Docs/Reference/Semantics.md).
@frozen
public struct WallTime: Hashable, Comparable, Sendable, CustomStringConvertible {
  public var nanosecondsSince1970: Int64

  @inlinable
  public init(nanosecondsSince1970: Int64) { self.nanosecondsSince1970 = nanosecondsSince1970 }

  /// 1970-01-01T00:00:00Z, which also stands for an unknown time.
  public static let epoch = WallTime(nanosecondsSince1970: 0)

  @inlinable
  public static func < (left: WallTime, right: WallTime) -> Bool {
    left.nanosecondsSince1970 < right.nanosecondsSince1970
  }

  /// ISO 8601 in UTC with milliseconds: `2026-03-01T12:34:56.789Z`.
  public var description: String {
    let milliseconds = Int(floorDivide(nanosecondsSince1970, by: 1_000_000))
    let days = floorDivide(Int64(milliseconds), by: 86_400_000)
    let (year, month, day) = Gregorian.date(days)
    let rest = milliseconds - Int(days) * 86_400_000
    let time = [rest / 3_600_000, rest / 60_000 % 60, rest / 1_000 % 60].map { padded($0, to: 2) }
    return "\(padded(year, to: 4))-\(padded(month, to: 2))-\(padded(day, to: 2))T"
      + time.joined(separator: ":") + ".\(padded(rest % 1_000, to: 3))Z"
  }
}

private func padded(_ number: some BinaryInteger, to width: Int) -> String {
  let digits = String(number)
  return String(repeating: "0", count: max(0, width - digits.count)) + digits
}

extension WallTime {
  /// In whole seconds, and by a hundred years at most.
  package func later(by time: Duration) -> WallTime {
    let seconds = min(max(time.components.seconds, 0), 100 * 365 * 86_400)
    return WallTime(
      nanosecondsSince1970: (nanosecondsSince1970 / 1_000_000_000 + seconds) * 1_000_000_000)
  }
}
