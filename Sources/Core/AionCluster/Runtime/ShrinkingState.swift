package import AionModel

/// Notices when a state has lost so much that its free memory is worth returning to the system.
package struct ShrinkingState: Sendable {
  private static var smallestLoss: ByteCount { .mebibytes(16) }

  /// The largest size since memory was last returned.
  private var peak: ByteCount
  private var previous: ByteCount

  package init(from size: ByteCount) {
    peak = size
    previous = size
  }

  /// Call it about once a second. It waits until the size has stopped falling, because another
  /// thread frees the deleted keys.
  package mutating func hasHalved(at size: ByteCount) -> Bool {
    let isFalling = size < exchange(&previous, with: size)
    peak = max(peak, size)
    guard !isFalling, size + max(size, Self.smallestLoss) <= peak else { return false }
    peak = size
    return true
  }
}
