/// Reads the fields of one message.
@usableFromInline
package struct MessageReader {
  private let bytes: ArraySlice<UInt8>
  private var place: Int

  package init(_ bytes: ArraySlice<UInt8>) {
    self.bytes = bytes
    place = bytes.startIndex
  }

  @usableFromInline
  package var rest: Int { bytes.endIndex - place }

  @usableFromInline
  package mutating func byte() throws(PostgresError) -> UInt8 {
    guard rest >= 1 else { throw .malformed }
    defer { place += 1 }
    return bytes[place]
  }

  /// Big-endian.
  @inlinable
  package mutating func integer<Number: FixedWidthInteger & UnsignedInteger>(
    _: Number.Type = Number.self
  ) throws(PostgresError) -> Number {
    var number: Number = 0
    for _ in 0..<MemoryLayout<Number>.size { number = number << 8 | Number(try byte()) }
    return number
  }

  package mutating func take(_ count: Int) throws(PostgresError) -> ArraySlice<UInt8> {
    guard count >= 0, rest >= count else { throw .malformed }
    defer { place += count }
    return bytes[place..<place + count]
  }

  /// Reads a zero-terminated string.
  package mutating func string() throws(PostgresError) -> String {
    guard let end = bytes[place...].firstIndex(of: 0) else { throw .malformed }
    defer { place = end + 1 }
    guard let text = String(validating: bytes[place..<end], as: UTF8.self) else {
      throw .invalidEncoding.fatal
    }
    return text
  }

  /// Reads a list that has a 16-bit count before it.
  @inlinable
  package mutating func list<Element>(
    _ element: (inout MessageReader) throws(PostgresError) -> Element
  ) throws(PostgresError) -> [Element] {
    var elements: [Element] = []
    let count = Int(try integer(UInt16.self))
    elements.reserveCapacity(min(count, rest))
    for _ in 0..<count { elements.append(try element(&self)) }
    return elements
  }

  /// Reads a length-prefixed value. The length -1 stands for null.
  package mutating func value() throws(PostgresError) -> ArraySlice<UInt8>? {
    let length = Int32(bitPattern: try integer())
    return length == -1 ? nil : try take(Int(length))
  }

  package func end() throws(PostgresError) {
    guard rest == 0 else { throw .malformed }
  }
}

extension PostgresError {
  static let invalidEncoding = PostgresError("22021", "invalid byte sequence for encoding \"UTF8\"")
  fileprivate static let malformed = PostgresError(
    .protocolViolation, "invalid message format", isFatal: true)
}
