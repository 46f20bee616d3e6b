/// A value of the type `numeric`: an integer coefficient and a power of ten.
///
/// A running query holds the value as an integer or a double. A double represents every decimal of
/// up to 15 digits distinctly, and many longer ones. The rest are refused.
struct Decimal: Hashable {
  /// Has no trailing zeros.
  let coefficient: Int64
  /// The number of digits after the decimal point. A negative scale counts trailing zeros.
  let scale: Int

  static let digits = 15

  init(_ coefficient: Int64, scale: Int = 0) {
    var (rest, digits) = (coefficient, scale)
    while rest != 0, rest % 10 == 0 { (rest, digits) = (rest / 10, digits - 1) }
    self.coefficient = rest
    self.scale = rest == 0 ? 0 : digits
  }

  /// The decimal that the double prints as.
  init?(_ number: Double) { self.init("\(number)") }

  /// - Returns: nil if the text is not a number or has more than 18 digits.
  init?(_ text: String) {
    let parts = text.split(omittingEmptySubsequences: false) { $0 == "e" || $0 == "E" }
    let exponent = parts.count == 1 ? 0 : parts.count == 2 ? Int(parts[1]) : nil
    guard let exponent, (-400...400).contains(exponent) else { return nil }
    let isNegative = parts[0].hasPrefix("-")
    let number = isNegative || parts[0].hasPrefix("+") ? parts[0].dropFirst() : parts[0]
    let halves = number.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
    var digits = Array(halves.joined(separator: "").utf8)
    guard !digits.isEmpty, digits.allSatisfy((UInt8(ascii: "0")...UInt8(ascii: "9")).contains)
    else {
      return nil
    }
    var scale = (halves.count == 2 ? halves[1].utf8.count : 0) - exponent
    while digits.count > 1, digits.last == UInt8(ascii: "0") {
      digits.removeLast()
      scale -= 1
    }
    let sign = isNegative ? "-" : ""
    guard let coefficient = Int64(sign + String(decoding: digits, as: UTF8.self)) else {
      return nil
    }
    self.init(coefficient, scale: scale)
  }

  /// The representation in a running query, or nil if a double is not exact enough.
  var value: SQLValue? {
    if (-18...0).contains(scale) {
      let (whole, isTooLong) = coefficient.multipliedReportingOverflow(by: Self.power(-scale))
      if !isTooLong { return .integer(whole) }
    }
    guard let real = Double("\(coefficient)e\(-scale)"), real.isFinite, Decimal(real) == self else {
      return nil
    }
    return .real(real)
  }

  /// Has no exponent, as in PostgreSQL, and no trailing zeros after the point.
  var text: String {
    let sign = coefficient < 0 ? "-" : ""
    var digits = String(coefficient.magnitude)
    guard scale > 0 else { return sign + digits + String(repeating: "0", count: -scale) }
    digits = String(repeating: "0", count: max(0, scale + 1 - digits.count)) + digits
    return "\(sign)\(digits.dropLast(scale)).\(digits.suffix(scale))"
  }

  /// Whether the value may be a quotient that was truncated to 15 digits.
  var mayBeCut: Bool {
    scale > 0 && String(coefficient.magnitude).utf8.count == Self.digits
  }

  /// Compares the absolute value.
  func isBelow(powerOfTen power: Int) -> Bool {
    coefficient == 0 || String(coefficient.magnitude).utf8.count - scale <= power
  }

  /// Rounds to `places` digits after the point; halves round away from zero.
  ///
  /// - Parameter places: From -1000 to 1000.
  func rounded(to places: Int) -> Decimal { without(scale - places) { $0 >= $1 - $0 } }

  /// Rounds to `digits` significant digits.
  func rounded(digits: Int) -> Decimal {
    without(String(coefficient.magnitude).utf8.count - digits) { $0 >= $1 - $0 }
  }

  func truncated(to places: Int) -> Decimal { without(scale - places) { _, _ in false } }

  /// Rounds or truncates to 15 digits. Returns nil if more than 15 precede the point.
  func shortened(towardsZero isCut: Bool = false) -> Decimal? {
    let surplus = String(coefficient.magnitude).utf8.count - Self.digits
    if surplus <= 0 { return self }
    guard surplus <= scale else { return nil }
    return isCut ? truncated(to: scale - surplus) : rounded(to: scale - surplus)
  }

  private func without(_ count: Int, _ isUp: (UInt64, UInt64) -> Bool) -> Decimal {
    if count <= 0 { return self }
    // An `Int64` has up to 19 digits, but cannot hold 10^19.
    if count == 19, isUp(coefficient.magnitude, 10_000_000_000_000_000_000) {
      return Decimal(coefficient.signum(), scale: scale - count)
    }
    guard count <= 18 else { return Decimal(0) }
    let unit = Self.power(count)
    let (whole, rest) = coefficient.quotientAndRemainder(dividingBy: unit)
    let step: Int64 = isUp(rest.magnitude, unit.magnitude) ? coefficient.signum() : 0
    return Decimal(whole + step, scale: scale - count)
  }

  private static func power(_ exponent: Int) -> Int64 {
    (0..<exponent).reduce(1) { power, _ in power * 10 }
  }

  // MARK: - Arithmetic

  /// Each operator returns nil if the result has too many digits.
  static func + (left: Decimal, right: Decimal) -> Decimal? {
    combined(left, right) { $0.addingReportingOverflow($1) }
  }

  static func - (left: Decimal, right: Decimal) -> Decimal? {
    combined(left, right) { $0.subtractingReportingOverflow($1) }
  }

  /// - Parameter right: Not 0.
  static func % (left: Decimal, right: Decimal) -> Decimal? {
    combined(left, right) { $0.remainderReportingOverflow(dividingBy: $1) }
  }

  /// A quotient that does not terminate has 15 digits. It is truncated, not rounded, so that its
  /// `floor` is correct.
  ///
  /// - Parameter right: Not 0.
  static func / (left: Decimal, right: Decimal) -> Decimal? {
    let divisor = right.coefficient.magnitude
    var (digits, rest) = left.coefficient.magnitude.quotientAndRemainder(dividingBy: divisor)
    var scale = left.scale - right.scale
    while rest != 0, digits < 100_000_000_000_000 {
      let next = divisor.dividingFullWidth(rest.multipliedFullWidth(by: 10))
      (digits, rest, scale) = (digits * 10 + next.quotient, next.remainder, scale + 1)
    }
    // Unknown digits before the point would print as zeros.
    guard rest == 0 || scale >= 0, let number = Int64(exactly: digits) else { return nil }
    let isNegative = (left.coefficient < 0) != (right.coefficient < 0)
    let quotient = Decimal(isNegative ? -number : number, scale: scale)
    return rest == 0 && quotient.value != nil ? quotient : quotient.shortened(towardsZero: true)
  }

  static func * (left: Decimal, right: Decimal) -> Decimal? {
    let (product, isTooLong) = left.coefficient.multipliedReportingOverflow(by: right.coefficient)
    return isTooLong ? nil : Decimal(product, scale: left.scale + right.scale)
  }

  private static func combined(
    _ left: Decimal, _ right: Decimal,
    _ combine: (Int64, Int64) -> (partialValue: Int64, overflow: Bool)
  ) -> Decimal? {
    let scale = max(left.scale, right.scale)
    guard let one = left.coefficient(at: scale), let other = right.coefficient(at: scale) else {
      return nil
    }
    let (result, isTooLong) = combine(one, other)
    return isTooLong ? nil : Decimal(result, scale: scale)
  }

  private func coefficient(at wanted: Int) -> Int64? {
    guard coefficient != 0 else { return 0 }
    guard wanted - scale <= 18 else { return nil }
    let (number, isTooLong) = coefficient.multipliedReportingOverflow(
      by: Self.power(wanted - scale))
    return isTooLong ? nil : number
  }
}

extension Decimal {
  /// PostgreSQL's binary format: the number of four-digit groups, the weight of the first group (a
  /// power of 10,000), the sign, the display scale, and the groups.
  var groups: [Int16] {
    let text = text.drop { $0 == "-" }.split(separator: ".", omittingEmptySubsequences: false)
    let (whole, rest) = (text[0], text.count > 1 ? text[1] : "")
    let before = String(repeating: "0", count: (4 - whole.count % 4) % 4) + whole
    let behind = rest + String(repeating: "0", count: (4 - rest.count % 4) % 4)
    let digits = Array((before + behind).utf8)
    var groups = stride(from: 0, to: digits.count, by: 4).map { start in
      digits[start..<start + 4].reduce(0 as Int16) { $0 * 10 + Int16($1 - UInt8(ascii: "0")) }
    }
    var weight = before.count / 4 - 1
    while groups.first == 0 { (groups, weight) = (Array(groups.dropFirst()), weight - 1) }
    while groups.last == 0 { groups.removeLast() }
    let sign: Int16 = coefficient < 0 ? 0x4000 : 0
    return [Int16(groups.count), Int16(groups.isEmpty ? 0 : weight), sign, Int16(rest.count)]
      + groups
  }
}
