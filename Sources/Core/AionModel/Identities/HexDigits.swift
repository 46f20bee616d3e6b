/// The hexadecimal digits of one case, as ASCII.
@usableFromInline
package struct HexDigits: Sendable {
  @usableFromInline let ten: UInt8

  @inlinable
  init(ten: UInt8) { self.ten = ten }

  @inlinable package static var lowercase: Self { Self(ten: UInt8(ascii: "a")) }
  @inlinable package static var uppercase: Self { Self(ten: UInt8(ascii: "A")) }

  @inlinable
  package func digits(of byte: UInt8) -> (high: UInt8, low: UInt8) {
    (digit(byte >> 4), digit(byte & 15))
  }

  /// Nil unless both are digits of this case.
  @inlinable
  package func byte(_ high: UInt8, _ low: UInt8) -> UInt8? {
    guard let high = value(of: high), let low = value(of: low) else { return nil }
    return high << 4 | low
  }

  /// Nil unless the text is two digits of this case for each byte.
  package func bytes(of text: UnsafeBufferPointer<UInt8>) -> [UInt8]? {
    guard text.count.isMultiple(of: 2) else { return nil }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count / 2)
    for place in stride(from: text.startIndex, to: text.endIndex, by: 2) {
      guard let byte = byte(text[place], text[place + 1]) else { return nil }
      bytes.append(byte)
    }
    return bytes
  }

  // Without branches, because the processor cannot predict whether a random digit is a letter.

  @inlinable
  func digit(_ value: UInt8) -> UInt8 {
    let isLetter = (value &+ 6) &>> 4
    return UInt8(ascii: "0") &+ value &+ isLetter &* (ten &- UInt8(ascii: "0") &- 10)
  }

  @inlinable
  func value(of digit: UInt8) -> UInt8? {
    // Letters have bit 6, and "a" and "A" end in the bits of 1.
    let value = (digit &+ 9 &* (digit &>> 6)) & 15
    return self.digit(value) == digit ? value : nil
  }
}
