package import AionModel

/// A position in the change stream (`pg_lsn`). It covers all entries of the control plane's log
/// before this index.
package struct LogSequenceNumber: Hashable, Comparable, Sendable, CustomStringConvertible {
  package let rawValue: UInt64

  package init(rawValue: UInt64) { self.rawValue = rawValue }

  package init(after index: LogIndex) { rawValue = index.rawValue + 1 }

  /// - Returns: nil unless the text has the form `16/B374D848`.
  package init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let high = UInt32(parts[0], radix: 16),
      let low = UInt32(parts[1], radix: 16)
    else { return nil }
    rawValue = UInt64(high) << 32 | UInt64(low)
  }

  /// The position of a client that has received nothing.
  package static let zero = LogSequenceNumber(rawValue: 0)

  /// The last entry before this position.
  package var lastIndex: LogIndex { LogIndex(rawValue == 0 ? 0 : rawValue - 1) }

  package static func < (left: LogSequenceNumber, right: LogSequenceNumber) -> Bool {
    left.rawValue < right.rawValue
  }

  package var description: String {
    let hexadecimal = { (part: UInt64) in String(part, radix: 16, uppercase: true) }
    return "\(hexadecimal(rawValue >> 32))/\(hexadecimal(rawValue & 0xFFFF_FFFF))"
  }
}
