extension UnsafeBufferPointer<UInt8> {
  /// The number at these places, which are at most 18. Nil unless each has a decimal digit.
  @inline(__always)
  func decimal(at places: Range<Int>) -> Int? {
    precondition(places.lowerBound >= 0 && places.upperBound <= count, "digits outside a text")
    var number = 0
    for place in places {
      let digit = self[place] &- UInt8(ascii: "0")
      guard digit < 10 else { return nil }
      number = number &* 10 &+ Int(digit)
    }
    return number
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
