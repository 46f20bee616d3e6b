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

  func write(to text: UnsafeMutableBufferPointer<UInt8>) {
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

  var length: Int { seconds < 0 ? 31 : 30 }

  var string: String {
    String(unsafeUninitializedCapacity: length) { text in
      write(to: text)
      return length
    }
  }

  func write(to text: UnsafeMutableBufferPointer<UInt8>) {
    IntegerText(Int128(seconds)).write(to: text)
    text[length - 10] = UInt8(ascii: ".")
    text.putDecimal(nanoseconds, at: length - 9..<length)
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
  static var length: Int { 36 }

  static func string(of id: UUID) -> String {
    String(unsafeUninitializedCapacity: length) { text in
      write(id, to: text)
      return length
    }
  }

  static func write(_ id: UUID, to text: UnsafeMutableBufferPointer<UInt8>) {
    precondition(text.count >= length, "no room for a UUID")
    withUnsafeBytes(of: id.uuid) { bytes in
      var place = 0
      for byte in bytes.indices {
        if byte == 4 || byte == 6 || byte == 8 || byte == 10 {
          text[place] = UInt8(ascii: "-")
          place += 1
        }
        (text[place], text[place + 1]) = HexDigits.uppercase.digits(of: bytes[byte])
        place += 2
      }
    }
  }

  static func id(in text: TextBytes) -> UUID? {
    let dash = UInt8(ascii: "-")
    guard text.count == length, (text[8], text[13], text[18], text[23]) == (dash, dash, dash, dash)
    else { return nil }
    func digits(_ first: Int, _ second: Int) -> UInt64 {
      text.word(at: first) & 0xFFFF_FFFF | text.word(at: second) << 32
    }
    guard let a = bytes(of: text.word(at: 0)), let b = bytes(of: digits(9, 14)),
      let c = bytes(of: digits(19, 24)), let d = bytes(of: text.word(at: 28))
    else { return nil }
    return withUnsafeBytes(of: (a, b, c, d)) { UUID(uuid: $0.load(as: uuid_t.self)) }
  }

  /// The four bytes of eight digits, in the order of memory. It reads them all at once, as
  /// `HexDigits` reads one: a digit is valid if its value is written as that digit.
  @inline(__always)
  private static func bytes(of digits: UInt64) -> UInt32? {
    let each: UInt64 = 0x0101_0101_0101_0101
    let values = ((digits & (15 &* each)) &+ 9 &* (digits >> 6 & each)) & (15 &* each)
    let letters = (values &+ 6 &* each) >> 4 & each
    guard values &+ 0x30 &* each &+ 7 &* letters == digits else { return nil }
    let pairs = (values << 4 | values >> 8) & 0x00FF_00FF_00FF_00FF
    let fours = (pairs | pairs >> 8) & 0x0000_FFFF_0000_FFFF
    return UInt32(truncatingIfNeeded: fours | fours >> 16).littleEndian
  }
}
