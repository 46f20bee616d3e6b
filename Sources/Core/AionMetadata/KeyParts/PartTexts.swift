import AionModel

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

// The texts of the built-in key parts, which KeyPart.swift documents. They are stored, so they
// never change. Each value has one text, and a reader accepts no other.

typealias TextBytes = UnsafeBufferPointer<UInt8>

/// Twenty digits, after a minus sign if the number is negative.
struct IntegerText {
  /// The last 16 digits are handled apart from the first four, because 64 bits do not hold all.
  private static var lowEnd: Int128 { 10_000_000_000_000_000 }
  private static var end: Int128 { 100_000_000_000_000_000_000 }

  let number: Int128

  init(_ number: Int128) {
    precondition(number.magnitude < Self.end.magnitude, "a key has \(number), of over 20 digits")
    self.number = number
  }

  init?(_ text: TextBytes) {
    let isNegative = text.first == UInt8(ascii: "-")
    let start = isNegative ? 1 : 0
    guard text.count == start + 20, let high = text.decimal(at: start..<start + 4),
      let low = text.decimal(at: start + 4..<start + 20)
    else { return nil }
    number = Int128(high) &* Self.lowEnd + Int128(low) - (isNegative ? Self.end : 0)
  }

  var length: Int { number < 0 ? 21 : 20 }

  var string: String {
    String(unsafeUninitializedCapacity: length) { text in
      write(to: text)
      return length
    }
  }

  fileprivate func write(to text: UnsafeMutableBufferPointer<UInt8>) {
    let written = number < 0 ? Self.end + number : number
    let (high, low) = written.magnitude.quotientAndRemainder(dividingBy: Self.lowEnd.magnitude)
    if number < 0 { text[0] = UInt8(ascii: "-") }
    text.putDecimal(Int(high), at: length - 20..<length - 16)
    text.putDecimal(Int(low), at: length - 16..<length)
  }
}

/// The seconds since 1970 as an `IntegerText`, a dot, and nine digits.
struct DateText: Equatable {
  private static var secondsTo2001: Int { 978_307_200 }

  let seconds: Int
  let nanoseconds: Int

  var date: Date {
    let whole = Double(seconds) - Double(Self.secondsTo2001)
    return Date(timeIntervalSinceReferenceDate: whole + Double(nanoseconds) / 1e9)
  }

  var string: String {
    let whole = IntegerText(Int128(seconds))
    return String(unsafeUninitializedCapacity: whole.length + 10) { text in
      whole.write(to: text)
      text[whole.length] = UInt8(ascii: ".")
      text.putDecimal(nanoseconds, at: whole.length + 1..<whole.length + 10)
      return whole.length + 10
    }
  }
}

extension DateText {
  init(_ date: Date) {
    // The subtraction is exact only from the date's own reference, which is in 2001.
    let time = min(max(-1e18, date.timeIntervalSinceReferenceDate), 1e18)
    let whole = time.rounded(.down)
    func fraction(roundedTo unit: Int) -> Int {
      Int(((time - whole) * 1e9 / Double(unit)).rounded()) * unit
    }
    // The fewest digits that give this date again, so that a key such as ….123000000 is valid.
    var unit = 1_000_000
    while unit > 1, whole + Double(fraction(roundedTo: unit)) / 1e9 != time { unit /= 1_000 }
    let (carry, rest) = fraction(roundedTo: unit).quotientAndRemainder(dividingBy: 1_000_000_000)
    self.init(seconds: Int(whole) + Self.secondsTo2001 + carry, nanoseconds: rest)
  }

  init?(_ text: TextBytes) {
    let dot = text.count - 10
    guard dot > 0, text[dot] == UInt8(ascii: "."),
      let whole = IntegerText(TextBytes(rebasing: text[..<dot])),
      let seconds = Int(exactly: whole.number),
      let nanoseconds = text.decimal(at: dot + 1..<text.count)
    else { return nil }
    self.init(seconds: seconds, nanoseconds: nanoseconds)
    guard DateText(date) == self else { return nil }
  }
}

/// A `uuidString`. Foundation takes ten times as long to write or read one.
enum UUIDText {
  private static var length: Int { 36 }

  static func string(of id: UUID) -> String {
    String(unsafeUninitializedCapacity: length) { text in
      text.initialize(repeating: UInt8(ascii: "-"))
      withUnsafeBytes(of: id.uuid) { bytes in
        for (byte, value) in bytes.enumerated() {
          let start = start(ofByte: byte)
          (text[start], text[start + 1]) = HexDigits.uppercase.digits(of: value)
        }
      }
      return length
    }
  }

  static func id(in text: TextBytes) -> UUID? {
    let dash = UInt8(ascii: "-")
    guard text.count == length, (text[8], text[13], text[18], text[23]) == (dash, dash, dash, dash)
    else { return nil }
    var bytes = SIMD16<UInt8>()
    for byte in bytes.indices {
      let start = start(ofByte: byte)
      guard let value = HexDigits.uppercase.byte(text[start], text[start + 1]) else { return nil }
      bytes[byte] = value
    }
    return withUnsafeBytes(of: bytes) { UUID(uuid: $0.load(as: uuid_t.self)) }
  }

  /// A dash stands before the bytes 4, 6, 8 and 10.
  private static func start(ofByte byte: Int) -> Int { 2 * byte + min(max(byte / 2 - 1, 0), 4) }
}
