/// Identifies a client's session in the replicated catalog. One log never reuses an id.
@frozen
public struct SessionID: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  /// Random ids have the highest bit set. Counted ones stay far below, also after a restore.
  package static var firstRandom: SessionID { SessionID(1 << 63) }

  package var isRandom: Bool { self >= .firstRandom }
}

/// The number of a write in its session. The first is 1; a retry has the number of the original.
@frozen
@_documentation(visibility: internal)
public struct SequenceNumber: Identity {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  public static let first = SequenceNumber(1)

  @inlinable
  public var next: SequenceNumber { SequenceNumber(rawValue + 1) }
}
