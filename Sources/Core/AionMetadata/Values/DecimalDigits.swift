extension UnsafeBufferPointer<UInt8> {
  /// The number at these places, which are at most 18. Nil unless each has a decimal digit.
  @inline(__always)
  func decimal(at places: Range<Int>) -> Int? {
    precondition(places.lowerBound >= 0 && places.upperBound <= count, "digits outside a text")
    var (number, place) = (0, places.lowerBound)
    while place + 8 <= places.upperBound {
      guard let digits = Self.eightDigits(word(at: place)) else { return nil }
      number = number &* 100_000_000 &+ digits
      place += 8
    }
    for place in place..<places.upperBound {
      let digit = self[place] &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      number = number &* 10 &+ Int(digit)
    }
    return number
  }

  /// Eight bytes, of which the first is the lowest.
  @inline(__always)
  func word(at place: Int) -> UInt64 {
    precondition(place >= 0 && place + 8 <= count, "a word outside a text")
    let bytes = UnsafeRawBufferPointer(self)
    return UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: place, as: UInt64.self))
  }

  /// Joins neighbours three times: digits to pairs, pairs to fours, and those to eight.
  @inline(__always)
  private static func eightDigits(_ word: UInt64) -> Int? {
    let digits = word ^ 0x3030_3030_3030_3030
    guard (digits | (digits &+ 0x7676_7676_7676_7676)) & 0x8080_8080_8080_8080 == 0 else {
      return nil
    }
    let pairs = (digits &* 10 &+ digits >> 8) & 0x00FF_00FF_00FF_00FF
    let fours = (pairs &* 100 &+ pairs >> 16) & 0x0000_FFFF_0000_FFFF
    return Int((fours &* 10_000 &+ fours >> 32) & 0xFFFF_FFFF)
  }
}

extension UnsafeMutableBufferPointer<UInt8> {
  /// Fills these places with the last digits of a number that is not negative, and leading zeros.
  @inline(__always)
  func putDecimal(_ number: Int, at places: Range<Int>) {
    precondition(places.lowerBound >= 0 && places.upperBound <= count, "digits outside a text")
    var rest = number.magnitude
    for place in places.reversed() {
      self[place] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
      rest /= 10
    }
  }
}
