/// The time without a heartbeat after which a node is marked down: from one millisecond to about 49
/// days.
public struct TimeToLive: Hashable, Comparable, Sendable, CustomStringConvertible {
  public let milliseconds: UInt32

  /// nil for 0.
  public init?(milliseconds: UInt32) {
    guard milliseconds > 0 else { return nil }
    self.milliseconds = milliseconds
  }

  /// Rounds down to milliseconds; nil for less than one, and above the maximum.
  public init?(_ duration: Duration) {
    guard let exact = UInt32(exactly: duration.wholeMilliseconds) else { return nil }
    self.init(milliseconds: exact)
  }

  public var duration: Duration { .milliseconds(Int64(milliseconds)) }

  public static func < (left: Self, right: Self) -> Bool { left.milliseconds < right.milliseconds }

  public var description: String {
    milliseconds.isMultiple(of: 1_000) ? "\(milliseconds / 1_000)s" : "\(milliseconds)ms"
  }
}
