/// A small, fast generator whose whole state is its seed (Steele, Lea, Flood: "Fast Splittable
/// Pseudorandom Number Generators", OOPSLA 2014).
///
/// The same seed gives the same numbers in every process and release. Not for secrets.
@frozen
@_documentation(visibility: internal)
public struct SplitMix64: RandomNumberGenerator, Hashable, Sendable {
  @usableFromInline var state: UInt64

  @inlinable
  public init(seed: UInt64) { state = seed }

  @inlinable
  public mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return mixed ^ (mixed >> 31)
  }

  /// An independent generator, so that the numbers it draws do not shift those of this one.
  @inlinable
  public mutating func split() -> SplitMix64 { SplitMix64(seed: next()) }
}
