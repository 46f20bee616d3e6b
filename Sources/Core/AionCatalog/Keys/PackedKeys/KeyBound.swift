import AionModel

/// A key in an inner node of a `KeyTree`.
///
/// The bytes of a key are on the heap, so each comparison of a search would miss the cache. A bound
/// has the database and the first 35 bytes in the node itself, as big-endian numbers, and then the
/// length up to 36. Longer keys are read only if all that is equal.
package struct KeyBound: Comparable, Sendable {
  private let start: (UInt64, UInt64, UInt64, UInt64, UInt64)
  private var bytes: [UInt8]

  private static var longLength: UInt64 { 36 }

  init(_ key: MetadataKey) {
    bytes = key.bytes
    start = key.bytes.withUnsafeBytes { bytes in
      // A key that ends earlier is filled up with zeros, which sort first.
      func word(_ offset: Int) -> UInt64 {
        if offset + 8 <= bytes.count {
          return UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
        }
        var word: UInt64 = 0
        for place in min(offset, bytes.count)..<bytes.count {
          word |= UInt64(bytes[place]) &<< UInt64(truncatingIfNeeded: 56 - 8 * (place - offset))
        }
        return word
      }
      let first = UInt64(key.database.rawValue) << 32 | word(0) >> 32
      let length = min(UInt64(bytes.count), Self.longLength)
      return (first, word(4), word(12), word(20), word(28) & ~0xFF | length)
    }
  }

  private var isLong: Bool { start.4 & 0xFF == Self.longLength }

  /// It compares as this one does, and is cheaper to copy: it has no bytes on the heap that it
  /// could do without. Each write copies the bounds on its path, and would count their references.
  var trimmed: KeyBound {
    var bound = self
    if !isLong { bound.bytes = [] }
    return bound
  }

  /// - Precondition: It is long, or not trimmed.
  var key: MetadataKey { MetadataKey(database: DatabaseID(UInt32(start.0 >> 32)), bytes: bytes) }

  package static func == (left: Self, right: Self) -> Bool { !(left < right) && !(right < left) }

  @inline(__always)
  package static func < (left: Self, right: Self) -> Bool {
    if left.start.0 != right.start.0 { return left.start.0 < right.start.0 }
    if left.start.1 != right.start.1 { return left.start.1 < right.start.1 }
    if left.start.2 != right.start.2 { return left.start.2 < right.start.2 }
    if left.start.3 != right.start.3 { return left.start.3 < right.start.3 }
    if left.start.4 != right.start.4 { return left.start.4 < right.start.4 }
    return left.isLong && left.key < right.key
  }
}
