/// Encodes messages: type byte, length (4 bytes, its own included), body.
@usableFromInline
package struct MessageWriter: Sendable {
  @usableFromInline package internal(set) var bytes: [UInt8] = []

  package init() {}

  package mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }

  package mutating func message(_ letter: Character, _ body: (inout MessageWriter) -> Void) {
    let start = begin(letter)
    body(&self)
    end(start)
  }

  /// - Returns: The offset to pass to `end`.
  mutating func begin(_ letter: Character) -> Int {
    bytes.append(letter.asciiValue ?? 0)
    integer(0 as UInt32)
    return bytes.count - 4
  }

  mutating func end(_ start: Int) { patch(UInt32(bytes.count - start), at: start) }

  private mutating func patch(_ number: UInt32, at place: Int) {
    for byte in 0..<4 { bytes[place + byte] = UInt8(truncatingIfNeeded: number >> (24 - 8 * byte)) }
  }

  package mutating func byte(_ byte: UInt8) { bytes.append(byte) }

  @inlinable
  package mutating func integer<Number: FixedWidthInteger>(_ number: Number) {
    withUnsafeBytes(of: number.bigEndian) { bytes.append(contentsOf: $0) }
  }

  /// The string is zero-terminated, so its own zero bytes are dropped.
  package mutating func string(_ text: String) {
    bytes.append(contentsOf: text.utf8.lazy.filter { $0 != 0 })
    bytes.append(0)
  }

  @inlinable
  package mutating func raw(_ more: some Sequence<UInt8>) { bytes.append(contentsOf: more) }

  /// Writes a length-prefixed value.
  package mutating func value(_ write: (inout MessageWriter) -> Void) {
    let start = bytes.count
    integer(0 as UInt32)
    write(&self)
    patch(UInt32(bytes.count - start - 4), at: start)
  }

  /// Writes a length-prefixed integer as text.
  mutating func value(digitsOf number: Int64) {
    // Room for the length, a sign and 19 digits, filled from the end.
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 24) { room in
      var (start, rest) = (room.count, number.magnitude)
      func prepend(_ byte: UInt8) {
        start -= 1
        room[start] = byte
      }
      repeat {
        prepend(UInt8(ascii: "0") + UInt8(rest % 10))
        rest /= 10
      } while rest > 0
      if number < 0 { prepend(UInt8(ascii: "-")) }
      prepend(UInt8(room.count - start))
      for _ in 0..<3 { prepend(0) }
      bytes.append(contentsOf: UnsafeBufferPointer(rebasing: room[start...]))
    }
  }

  package mutating func null() { integer(-1 as Int32) }
}
