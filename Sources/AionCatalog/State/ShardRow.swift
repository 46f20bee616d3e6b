package import AionModel

/// The shards of a state, by their keys.
package typealias ShardTree = OrderedTree<ShardKey, ShardRow>

/// A shard as the state stores it: without its key, which the tree has, and with its hash.
///
/// A change of the shard subtracts this hash from the digest, and need not compute it again.
package struct ShardRow: Equatable, Sendable {
  let placements: [ShardPlacement]
  // Two halves, because a `UInt128` would be aligned to 16 bytes, and make each row longer.
  private let lowHash: UInt64
  private let highHash: UInt64

  /// - Parameter hash: The digest of the shard's record alone.
  init(_ shard: ShardDescriptor, hash: StateDigest) {
    placements = shard.placements
    lowHash = UInt64(truncatingIfNeeded: hash.rawValue)
    highHash = UInt64(truncatingIfNeeded: hash.rawValue >> 64)
  }

  var hash: StateDigest { StateDigest(rawValue: UInt128(highHash) << 64 | UInt128(lowHash)) }

  /// The shard that is stored under `key`.
  package func shard(_ key: ShardKey) -> ShardDescriptor {
    ShardDescriptor(key: key, sorted: placements)
  }
}
