import AionModel

/// A 128-bit digest of a whole state. The state machine chooses how to compute it.
@frozen
public struct SnapshotDigest: Hashable, Sendable, CustomStringConvertible {
  public var rawValue: UInt128

  @inlinable
  public init(rawValue: UInt128) { self.rawValue = rawValue }

  /// 32 lower-case hexadecimal digits.
  public var description: String {
    rawValue.hexadecimal(width: 32)
  }
}
