/// A text of up to 15 bytes. Swift stores such a text in the string's own 16 bytes, padded with
/// zeros and followed by its length. So it can be compared and copied as two numbers.
@usableFromInline
package struct ShortText {
  @usableFromInline let head: UInt64
  @usableFromInline let tail: UInt64

  /// - Returns: nil if the text is stored elsewhere, because it is long or because this release of
  ///   Swift stores it in another way.
  @inlinable @inline(__always)
  package init?(_ text: String) {
    guard Self.isWhereItWas else { return nil }
    self.init(assuming: text)
  }

  @inlinable @inline(__always)
  init?(assuming text: String) {
    #if _pointerBitWidth(_64) && _endian(little)
      (head, tail) = unsafeBitCast(text, to: (UInt64, UInt64).self)
      guard tail & 1 << 61 != 0 else { return nil }
    #else
      return nil
    #endif
  }

  /// The length in bytes.
  @inlinable
  package var count: Int { Int(truncatingIfNeeded: tail >> 56 & 0xF) }

  /// The number of bytes that `store` overwrites.
  @inlinable
  package static var storedLength: Int { 16 }

  /// Writes the text, and other bytes after it up to `storedLength`.
  @inlinable
  package func store(at place: UnsafeMutableRawPointer) {
    place.storeBytes(of: head, as: UInt64.self)
    place.storeBytes(of: tail, toByteOffset: 8, as: UInt64.self)
  }

  /// Negative, zero or positive, as `String.compareByBytes`.
  @inlinable @inline(__always)
  func compare(_ other: ShortText) -> Int {
    if head != other.head { return head.byteSwapped < other.head.byteSwapped ? -1 : 1 }
    return tail == other.tail ? 0 : tail.byteSwapped < other.tail.byteSwapped ? -1 : 1
  }

  /// Whether Swift stores a short text as expected. An optimising compiler computes this itself.
  @inlinable @inline(__always)
  static var isWhereItWas: Bool {
    guard let text = ShortText(assuming: "abcdefghijklmno") else { return false }
    return text.head == 0x6867_6665_6463_6261 && text.tail == 0xEF6F_6E6D_6C6B_6A69
  }
}
