// Names are compared by their bytes. String's own comparison depends on the Unicode version, which
// differs between releases of Swift, and members must agree.

extension NodeID {
  public static func == (left: NodeID, right: NodeID) -> Bool {
    left.name.compareByBytes(right.name) == 0
  }

  public static func < (left: NodeID, right: NodeID) -> Bool {
    left.name.compareByBytes(right.name) < 0
  }
}

extension String {
  /// Negative, zero or positive, if this text's bytes are before, equal to or after the other's.
  @inline(__always)
  package func compareByBytes(_ other: String) -> Int {
    if let own = ShortText(self), let others = ShortText(other) { return own.compare(others) }
    return compareLong(other)
  }

  @inline(never)
  private func compareLong(_ other: String) -> Int {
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
private func compareBytes(_ left: UnsafeRawBufferPointer, _ right: UnsafeRawBufferPointer) -> Int {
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

/// A text of up to 15 bytes, as two numbers that have the same order as the bytes. Swift stores
/// such a text in the string's own 16 bytes, padded with zeros and followed by its length.
struct ShortText {
  private let head: UInt64
  private let tail: UInt64

  /// - Returns: nil if the text is stored elsewhere, because it is long or because this release of
  ///   Swift stores it in another way.
  @inline(__always)
  init?(_ text: String) {
    guard Self.isWhereItWas else { return nil }
    self.init(assuming: text)
  }

  @inline(__always)
  private init?(assuming text: String) {
    #if _pointerBitWidth(_64) && _endian(little)
      let (head, tail) = unsafeBitCast(text, to: (UInt64, UInt64).self)
      guard tail & 1 << 61 != 0 else { return nil }
      self.head = head.byteSwapped
      self.tail = tail.byteSwapped
    #else
      return nil
    #endif
  }

  @inline(__always)
  func compare(_ other: ShortText) -> Int {
    if head != other.head { return head < other.head ? -1 : 1 }
    return tail == other.tail ? 0 : tail < other.tail ? -1 : 1
  }

  /// Whether Swift stores a short text as expected. Tested once in a process.
  private static let isWhereItWas: Bool = {
    let bytes = Array(UInt8(ascii: "a")...UInt8(ascii: "o"))
    let whole = ShortText(assuming: String(decoding: bytes, as: UTF8.self))
    let long = ShortText(assuming: String(decoding: bytes + bytes, as: UTF8.self))
    let head = bytes[..<8].reduce(0 as UInt64) { $0 << 8 | UInt64($1) }
    let tail = bytes[8...].reduce(0 as UInt64) { $0 << 8 | UInt64($1) }
    return long == nil && whole?.head == head && whole.map { $0.tail >> 8 } == tail
  }()
}
