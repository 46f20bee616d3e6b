import AionWire

/// Writes Protocol Buffers fields into memory that has room for them.
///
/// It is faster than `WireWriter`, which checks for room before each byte. Shards need that: each
/// change of a shard encodes it twice for the digest, and a snapshot encodes all shards.
struct FieldBuffer {
  private let start: UnsafeMutableRawPointer
  private var next: UnsafeMutableRawPointer

  /// The maximum length of a number field whose own number is below 16.
  static var numberLimit: Int { 11 }

  /// - Parameter start: Memory with room for all fields.
  init(_ start: UnsafeMutableRawPointer) {
    self.start = start
    next = start
  }

  /// The fields written so far.
  var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: start, count: next - start) }

  /// Writes a number field, unless the number is zero.
  mutating func varint(_ field: UInt8, _ value: UInt64) {
    if value != 0 { alwaysVarint(field, value) }
  }

  mutating func alwaysVarint(_ field: UInt8, _ value: UInt64) {
    byte(field << 3)
    rawVarint(value)
  }

  /// Writes a nested message. One of 128 bytes or more is moved, to make room for its length.
  mutating func message(_ field: UInt8, _ write: (inout FieldBuffer) -> Void) {
    let (head, body) = (next, next + 2)
    next = body
    write(&self)
    let count = next - body
    if count >= 0x80 {
      (head + 1 + Self.varintLength(UInt64(count))).copyMemory(from: body, byteCount: count)
    }
    next = head
    lengthDelimited(field, count)
    next += count
  }

  /// Writes the start of a nested message or text. `count` bytes must follow.
  private mutating func lengthDelimited(_ field: UInt8, _ count: Int) {
    byte(field << 3 | 2)
    rawVarint(UInt64(count))
  }

  mutating func text(_ field: UInt8, _ value: String) {
    var value = value
    value.withUTF8 { text in
      lengthDelimited(field, text.count)
      guard let start = text.baseAddress else { return }
      next.copyMemory(from: start, byteCount: text.count)
      next += text.count
    }
  }

  private mutating func rawVarint(_ value: UInt64) {
    var rest = value
    while rest >= 0x80 {
      byte(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    byte(UInt8(truncatingIfNeeded: rest))
  }

  private mutating func byte(_ value: UInt8) {
    next.storeBytes(of: value, as: UInt8.self)
    next += 1
  }
}

// MARK: Lengths

extension FieldBuffer {
  /// The length of a number field. A zero is left out.
  static func length(varint value: UInt64) -> Int { value == 0 ? 0 : 1 + varintLength(value) }

  /// The length of a field with a nested message or text of `count` bytes.
  static func length(of count: Int) -> Int { 1 + varintLength(UInt64(count)) + count }

  private static func varintLength(_ value: UInt64) -> Int {
    (UInt64.bitWidth - (value | 1).leadingZeroBitCount + 6) / 7
  }
}

extension WireWriter {
  /// Appends fields whose total length is at most `limit`.
  mutating func fields(upTo limit: Int, _ write: (inout FieldBuffer) -> Void) {
    withUnsafeTemporaryAllocation(byteCount: limit, alignment: 1) { memory in
      guard let start = memory.baseAddress else { return }
      var fields = FieldBuffer(start)
      write(&fields)
      raw(fields.bytes)
    }
  }
}
