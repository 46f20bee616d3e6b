// Names are compared by their bytes. String's own comparison depends on the Unicode version, which
// differs between releases of Swift, and members must agree.

extension NodeID {
  @inlinable
  public static func == (left: NodeID, right: NodeID) -> Bool {
    left.name.compareByBytes(right.name) == 0
  }

  @inlinable
  public static func < (left: NodeID, right: NodeID) -> Bool {
    left.name.compareByBytes(right.name) < 0
  }
}

extension String {
  /// Negative, zero or positive, if this text's bytes are before, equal to or after the other's.
  @inlinable @inline(__always)
  package func compareByBytes(_ other: String) -> Int {
    if let own = ShortText(self), let others = ShortText(other) { return own.compare(others) }
    return compareLong(other)
  }

  @usableFromInline @inline(never)
  func compareLong(_ other: String) -> Int {
    // A native string always has contiguous storage; the fallback is for bridged ones.
    utf8.withContiguousStorageIfAvailable { left in
      other.utf8.withContiguousStorageIfAvailable { right in
        compareBytes(UnsafeRawBufferPointer(left), UnsafeRawBufferPointer(right))
      } ?? compareSlowly(other)
    } ?? compareSlowly(other)
  }

  private func compareSlowly(_ other: String) -> Int {
    if utf8.elementsEqual(other.utf8) { return 0 }
    return utf8.lexicographicallyPrecedes(other.utf8) ? -1 : 1
  }
}

/// Compares eight bytes at a time: big-endian numbers have the same order as their bytes.
@inlinable
package func compareBytes(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
  let shared = min(left.count, right.count)
  var offset = 0
  while offset + 8 <= shared {
    let own = UInt64(bigEndian: left.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
    let others = UInt64(bigEndian: right.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
    if own != others { return own < others ? -1 : 1 }
    offset += 8
  }
  while offset < shared {
    if left[offset] != right[offset] { return left[offset] < right[offset] ? -1 : 1 }
    offset += 1
  }
  return left.count - right.count
}
