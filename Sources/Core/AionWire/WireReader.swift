/// Reads the fields of a Protocol Buffers message, in their order.
///
///     while let field = try reader.next() {
///       switch field.number {
///       case 1: index = try reader.uint64(field)
///       case 2: name = try reader.string(field)
///       default: try reader.skip(field)
///       }
///     }
///
/// The reader trusts no length: it compares each with the rest of the enclosing message before it
/// allocates anything. Every error has its offset. A reader borrows the bytes of its buffer and
/// must not outlive it, which `WireReader.reading` ensures.
@frozen @usableFromInline
package struct WireReader {
  /// How deeply messages may be nested. Ours are nested up to six levels.
  @usableFromInline package static let maximumDepth = 32

  /// A field's number, its wire type, and the offset of its tag.
  @frozen @usableFromInline
  package struct Field: Sendable {
    @usableFromInline package var number: UInt32
    @usableFromInline package var type: WireType
    @usableFromInline package var offset: Int

    @inlinable
    init(number: UInt32, type: WireType, offset: Int) {
      self.number = number
      self.type = type
      self.offset = offset
    }
  }

  @usableFromInline let buffer: UnsafeRawBufferPointer
  @usableFromInline var position: Int
  @usableFromInline let end: Int
  @usableFromInline let depth: Int

  @usableFromInline
  init(buffer: UnsafeRawBufferPointer, position: Int, end: Int, depth: Int) {
    self.buffer = buffer
    self.position = position
    self.end = end
    self.depth = depth
  }

  /// A reader over memory that the caller keeps valid while the reader is in use.
  @inlinable
  package init(unsafe buffer: UnsafeRawBufferPointer) {
    self.init(buffer: buffer, position: 0, end: buffer.count, depth: 0)
  }

  /// Runs `body` with a reader over `bytes`.
  @inlinable
  package static func reading<Result, Failure: Error>(
    _ bytes: [UInt8], _ body: (inout WireReader) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    let outcome = bytes.withUnsafeBytes { (raw) -> Swift.Result<Result, Failure> in
      var reader = WireReader(unsafe: raw)
      do throws(Failure) { return .success(try body(&reader)) } catch { return .failure(error) }
    }
    return try outcome.get()
  }

  /// Bytes from the start of the outermost buffer.
  @inlinable
  package var offset: Int { position }

  /// Whether all fields of this message were read.
  @inlinable
  package var isAtEnd: Bool { position == end }

  /// The next field's tag, or nil at the end of the message.
  @inlinable
  package mutating func next() throws(WireError) -> Field? {
    guard position < end else { return nil }
    let offset = position
    let tag = try rawVarint()
    let number = tag >> 3
    guard number > 0, number <= 0x1FFF_FFFF else {
      throw WireError(.invalidFieldNumber, at: offset)
    }
    guard let type = WireType(rawValue: UInt8(truncatingIfNeeded: tag & 7)) else {
      throw WireError(.invalidWireType(UInt8(truncatingIfNeeded: tag & 7)), at: offset)
    }
    return Field(number: UInt32(truncatingIfNeeded: number), type: type, offset: offset)
  }

  /// Skips a field that this version does not know.
  @inlinable
  package mutating func skip(_ field: Field) throws(WireError) {
    switch field.type {
    case .varint: _ = try rawVarint()
    case .fixed64: try advance(8)
    case .fixed32: try advance(4)
    case .lengthDelimited: _ = try rawLength()
    }
  }
}

// MARK: Fields

/// One method for each type of field. Each moves past the value. It throws if the field has another
/// wire type, ends early, or has a value outside the range of the type.
extension WireReader {
  @inlinable
  package mutating func uint64(_ field: Field) throws(WireError) -> UInt64 {
    try expect(.varint, field)
    return try rawVarint()
  }

  @inlinable
  package mutating func uint32(_ field: Field) throws(WireError) -> UInt32 {
    let value = try uint64(field)
    guard let narrow = UInt32(exactly: value) else { throw outOfRange(field) }
    return narrow
  }

  @inlinable
  package mutating func bool(_ field: Field) throws(WireError) -> Bool {
    try uint64(field) != 0
  }

  @inlinable
  package mutating func sint(_ field: Field) throws(WireError) -> Int64 {
    let raw = try uint64(field)
    return Int64(bitPattern: raw >> 1) ^ -Int64(bitPattern: raw & 1)
  }

  @inlinable
  package mutating func fixed64(_ field: Field) throws(WireError) -> UInt64 {
    try expect(.fixed64, field)
    return try littleEndian(UInt64.self)
  }

  @inlinable
  package mutating func fixed32(_ field: Field) throws(WireError) -> UInt32 {
    try expect(.fixed32, field)
    return try littleEndian(UInt32.self)
  }

  @inlinable
  package mutating func string(_ field: Field) throws(WireError) -> String {
    let range = try lengthDelimited(field)
    return try text(in: range)
  }

  @inlinable
  package mutating func bytes(_ field: Field) throws(WireError) -> [UInt8] {
    let range = try lengthDelimited(field)
    return [UInt8](buffer[range])
  }

  /// The bytes of a length-delimited field, without a copy.
  ///
  /// The slice borrows the reader's buffer.
  @inlinable
  package mutating func borrowedBytes(_ field: Field) throws(WireError) -> UnsafeRawBufferPointer {
    let range = try lengthDelimited(field)
    return UnsafeRawBufferPointer(rebasing: buffer[range])
  }

  /// A reader over a nested message; this reader moves past it.
  @inlinable
  package mutating func message(_ field: Field) throws(WireError) -> WireReader {
    guard depth < Self.maximumDepth else { throw WireError(.nestingTooDeep, at: field.offset) }
    let range = try lengthDelimited(field)
    return WireReader(
      buffer: buffer, position: range.lowerBound, end: range.upperBound, depth: depth + 1)
  }

  /// The error for a value of `field` that its meaning does not allow.
  @inlinable
  package func outOfRange(_ field: Field) -> WireError {
    WireError(.valueOutOfRange(field: field.number), at: field.offset)
  }

  /// The error for a message that ends without a field it needs.
  @inlinable
  package func missing(_ field: UInt32) -> WireError {
    WireError(.missingField(field), at: position)
  }
}

// MARK: Raw parts

extension WireReader {
  @inlinable
  mutating func rawVarint() throws(WireError) -> UInt64 {
    guard position < end else { throw WireError(.truncated, at: position) }
    let first = buffer[position]
    if first < 0x80 {
      position += 1
      return UInt64(first)
    }
    return try longVarint()
  }

  @usableFromInline
  mutating func longVarint() throws(WireError) -> UInt64 {
    let start = position
    var value: UInt64 = 0
    var shift: UInt64 = 0
    // Eight bytes at once: every entry of a log has an index and a time.
    if end - start >= 8 {
      let word = UInt64(littleEndian: buffer.loadUnaligned(fromByteOffset: start, as: UInt64.self))
      // A byte without its highest bit is the last one.
      let ends = ~word & 0x8080_8080_8080_8080
      value = Self.joined(ends == 0 ? word : word & (ends ^ (ends &- 1)))
      guard ends == 0 else {
        position += ends.trailingZeroBitCount / 8 + 1
        return value
      }
      (position, shift) = (position + 8, 56)
    }
    while position < end {
      let byte = buffer[position]
      position += 1
      // The tenth byte has room for one bit.
      if shift == 63, byte > 1 { throw WireError(.malformedVarint, at: start) }
      value |= UInt64(byte & 0x7F) << shift
      if byte < 0x80 { return value }
      shift += 7
    }
    throw WireError(.truncated, at: start)
  }

  /// The lower seven bits of each byte, one after the other.
  private static func joined(_ bytes: UInt64) -> UInt64 {
    var value = bytes & 0x7F7F_7F7F_7F7F_7F7F
    value = (value & 0x007F_007F_007F_007F) | ((value & 0x7F00_7F00_7F00_7F00) >> 1)
    value = (value & 0x0000_3FFF_0000_3FFF) | ((value & 0x3FFF_0000_3FFF_0000) >> 2)
    return (value & 0x0FFF_FFFF) | ((value & 0x0FFF_FFFF_0000_0000) >> 4)
  }

  @inlinable
  mutating func lengthDelimited(_ field: Field) throws(WireError) -> Range<Int> {
    try expect(.lengthDelimited, field)
    return try rawLength()
  }

  @inlinable
  mutating func rawLength() throws(WireError) -> Range<Int> {
    let start = position
    let length = try rawVarint()
    guard length <= UInt64(end - position) else { throw WireError(.lengthOutOfBounds, at: start) }
    let range = position..<(position + Int(length))
    position = range.upperBound
    return range
  }

  @inlinable
  mutating func littleEndian<Value: FixedWidthInteger>(
    _ type: Value.Type
  ) throws(WireError) -> Value {
    let start = position
    try advance(MemoryLayout<Value>.size)
    return Value(littleEndian: buffer.loadUnaligned(fromByteOffset: start, as: type))
  }

  @inlinable
  mutating func advance(_ count: Int) throws(WireError) {
    guard end - position >= count else { throw WireError(.truncated, at: position) }
    position += count
  }

  @inlinable
  func expect(_ type: WireType, _ field: Field) throws(WireError) {
    guard field.type == type else {
      throw WireError(.unexpectedWireType(field: field.number), at: field.offset)
    }
  }

  @usableFromInline
  func text(in range: Range<Int>) throws(WireError) -> String {
    let utf8 = buffer[range]
    let span = UnsafeBufferPointer(rebasing: utf8.bindMemory(to: UInt8.self)[...])
    if #available(macOS 26, *), let validated = try? UTF8Span(validating: span.span) {
      return String(copying: validated)
    }
    guard let text = String(validating: span, as: UTF8.self) else {
      throw WireError(.invalidUTF8, at: range.lowerBound)
    }
    return text
  }
}
