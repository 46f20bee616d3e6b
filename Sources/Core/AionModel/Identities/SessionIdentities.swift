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

// A client that may use only its own keys must also keep to its own sessions. The member that it
// calls may lag, and cannot look up whose a session is. So the id itself says it:
//
//   bits 63, 62   the rest
//   0             a number that the state has counted
//   1, 0          62 random bits
//   1, 1          24 bits of a hash of the owner, and 38 random bits
extension SessionID {
  private static var ownedBits: UInt64 { 3 << 62 }
  private static var ownerShift: UInt64 { 38 }

  package init(drawn random: UInt64) { self.init(random & ~Self.ownedBits | 1 << 63) }

  package init(drawn random: UInt64, forOwner hash: UInt64) {
    let mask: UInt64 = (1 << Self.ownerShift) - 1
    self.init(Self.ownedBits | hash & ~mask | random & mask)
  }

  /// The same for all sessions of one owner; 0 for those without one.
  package var owner: UInt32 {
    rawValue >= Self.ownedBits ? UInt32(truncatingIfNeeded: rawValue >> Self.ownerShift) : 0
  }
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
