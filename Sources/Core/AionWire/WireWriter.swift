/// Writes Protocol Buffers fields one after the other into a growing buffer.
///
/// Like proto3, the field methods leave out a value that equals its default (0, false, empty), so
/// that equal values give equal bytes. Methods named `always…` write the default, too: for
/// `optional` fields and for elements of repeated ones.
///
/// Methods that grow the buffer are never inlined: callers write dozens of fields, and inlining
/// them everywhere would cost more time to compile than it saves when they run.
@frozen
public struct WireWriter: Sendable {
  /// The written bytes, and the room after them. Appending to an array would check its ownership
  /// and its capacity for every byte.
  @usableFromInline
  var storage: [UInt8]
  @usableFromInline
  var length = 0

  /// An empty writer with room for `capacity` bytes. It grows when it needs more.
  public init(reservingCapacity capacity: Int = 0) {
    storage = []
    appendZeros(capacity)
  }

  /// A copy of the bytes written so far.
  public var bytes: [UInt8] { withUnsafeBytes { [UInt8]($0) } }

  /// How many bytes have been written so far.
  @inlinable
  public var count: Int { length }

  /// Runs `body` on the bytes written so far, without copying them.
  @inlinable
  public func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    storage.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[..<length])) }
  }

  /// Removes all bytes, and by default keeps the memory for the next ones.
  @inlinable
  public mutating func removeAll(keepingCapacity: Bool = true) {
    length = 0
    if !keepingCapacity { storage = [] }
  }

  /// Returns the bytes and leaves the writer empty.
  public mutating func take() -> [UInt8] {
    var taken: [UInt8] = []
    swap(&taken, &storage)
    taken.removeLast(taken.count - length)
    length = 0
    return taken
  }
}

// MARK: Fields

/// One method for each type of field: its number first, then the value.
extension WireWriter {
  @inlinable
  public mutating func varint(_ field: UInt32, _ value: UInt64) {
    if value != 0 { alwaysVarint(field, value) }
  }

  @inlinable
  public mutating func varint(_ field: UInt32, _ value: UInt32) {
    varint(field, UInt64(value))
  }

  @inlinable
  public mutating func bool(_ field: UInt32, _ value: Bool) {
    if value { alwaysVarint(field, 1) }
  }

  /// ZigZag: small magnitudes of either sign stay short (`sint64`).
  @inlinable
  public mutating func sint(_ field: UInt32, _ value: Int64) {
    if value != 0 { alwaysSint(field, value) }
  }

  @inlinable
  public mutating func fixed64(_ field: UInt32, _ value: UInt64) {
    if value != 0 {
      tag(field, .fixed64)
      littleEndian(value)
    }
  }

  @inlinable
  public mutating func fixed32(_ field: UInt32, _ value: UInt32) {
    if value != 0 {
      tag(field, .fixed32)
      littleEndian(value)
    }
  }

  @inlinable
  public mutating func string(_ field: UInt32, _ value: String) {
    if !value.isEmpty { alwaysString(field, value) }
  }

  @inlinable
  public mutating func bytes(_ field: UInt32, _ value: [UInt8]) {
    if !value.isEmpty { alwaysBytes(field, value) }
  }

  @inline(never)
  public mutating func alwaysVarint(_ field: UInt32, _ value: UInt64) {
    write(atMost: 2 * Cursor.varintLimit) {
      $0.tag(field, .varint)
      $0.varint(value)
    }
  }

  @inlinable
  public mutating func alwaysSint(_ field: UInt32, _ value: Int64) {
    alwaysVarint(field, UInt64(bitPattern: (value << 1) ^ (value >> 63)))
  }

  @inline(never)
  public mutating func alwaysString(_ field: UInt32, _ value: String) {
    var value = value
    value.withUTF8 { lengthDelimited(field, UnsafeRawBufferPointer($0)) }
  }

  @inline(never)
  public mutating func alwaysBytes(_ field: UInt32, _ value: [UInt8]) {
    value.withUnsafeBytes { lengthDelimited(field, $0) }
  }

  private mutating func lengthDelimited(_ field: UInt32, _ value: UnsafeRawBufferPointer) {
    write(atMost: 2 * Cursor.varintLimit + value.count) {
      $0.tag(field, .lengthDelimited)
      $0.varint(UInt64(value.count))
      $0.bytes(value)
    }
  }

  /// A nested message, present even when it is empty.
  ///
  /// The length is filled in afterwards: one byte is reserved for it, and a body of 128 bytes or
  /// more is moved to make room for a longer one.
  @inlinable
  public mutating func message<Failure: Error>(
    _ field: UInt32, _ body: (inout WireWriter) throws(Failure) -> Void
  ) throws(Failure) {
    let lengthAt = beginMessage(field)
    try body(&self)
    endMessage(lengthAt: lengthAt)
  }

  /// - Returns: The place of its length.
  @usableFromInline @inline(never)
  mutating func beginMessage(_ field: UInt32) -> Int {
    write(atMost: Cursor.varintLimit + 1) {
      $0.tag(field, .lengthDelimited)
      $0.varint(0)
    }
    return length - 1
  }

  @usableFromInline @inline(never)
  mutating func endMessage(lengthAt: Int) {
    let body = length - lengthAt - 1
    guard body >= 0x80 else { return storage[lengthAt] = UInt8(body) }
    let head = (Int.bitWidth - body.leadingZeroBitCount + 6) / 7
    write(atMost: head - 1) { cursor in
      let start = cursor.next - body - 1
      (start + head).copyMemory(from: start + 1, byteCount: body)
      cursor.next = start
      cursor.varint(UInt64(body))
      cursor.next += body
    }
  }
}

// MARK: Raw parts

/// The parts of a field, for layouts that the field methods do not cover.
extension WireWriter {
  @inlinable
  public mutating func tag(_ field: UInt32, _ type: WireType) {
    rawVarint(UInt64(field) << 3 | UInt64(type.rawValue))
  }

  @inline(never)
  public mutating func rawVarint(_ value: UInt64) {
    write(atMost: Cursor.varintLimit) { $0.varint(value) }
  }

  @inlinable
  public mutating func littleEndian<Value: FixedWidthInteger>(_ value: Value) {
    Swift.withUnsafeBytes(of: value.littleEndian) { append($0) }
  }

  @inlinable
  public mutating func raw(_ bytes: some Collection<UInt8>) {
    let done: Void? = bytes.withContiguousStorageIfAvailable { append(UnsafeRawBufferPointer($0)) }
    if done == nil { [UInt8](bytes).withUnsafeBytes { append($0) } }
  }

  @usableFromInline @inline(never)
  mutating func append(_ bytes: UnsafeRawBufferPointer) {
    write(atMost: bytes.count) { $0.bytes(bytes) }
  }
}

// MARK: Storage

extension WireWriter {
  /// The place of the next byte, in memory that has room for it.
  private struct Cursor {
    var next: UnsafeMutableRawPointer

    static var varintLimit: Int { 10 }

    mutating func tag(_ field: UInt32, _ type: WireType) {
      varint(UInt64(field) << 3 | UInt64(type.rawValue))
    }

    mutating func varint(_ value: UInt64) {
      var rest = value
      while rest >= 0x80 {
        next.storeBytes(of: UInt8(truncatingIfNeeded: rest) | 0x80, as: UInt8.self)
        next += 1
        rest >>= 7
      }
      next.storeBytes(of: UInt8(truncatingIfNeeded: rest), as: UInt8.self)
      next += 1
    }

    mutating func bytes(_ bytes: UnsafeRawBufferPointer) {
      guard let start = bytes.baseAddress else { return }
      next.copyMemory(from: start, byteCount: bytes.count)
      next += bytes.count
    }
  }

  @inline(__always)
  private mutating func write(atMost limit: Int, _ body: (inout Cursor) -> Void) {
    if storage.count - length < limit { grow(to: length + limit) }
    length = storage.withUnsafeMutableBytes { [length] memory in
      guard let start = memory.baseAddress else { return length }
      var cursor = Cursor(next: start + length)
      body(&cursor)
      return cursor.next - start
    }
  }

  @inline(never)
  private mutating func grow(to needed: Int) {
    let count = max(needed, 2 * storage.count, 32)
    appendZeros(count - storage.count)
  }

  /// `Array(repeating:count:)` would look up the type of its storage at run time, and appending a
  /// `repeatElement` writes one byte at a time.
  private mutating func appendZeros(_ count: Int) {
    guard count > 0 else { return }
    let end = storage.count + count
    storage.reserveCapacity(end)
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: min(count, 1_024)) { zeros in
      zeros.initialize(repeating: 0)
      while storage.count < end {
        storage.append(contentsOf: UnsafeBufferPointer(rebasing: zeros.prefix(end - storage.count)))
      }
    }
  }
}
