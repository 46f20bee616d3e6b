extension ScalarFunction {
  /// Exact `numeric` arithmetic, where SQLite would compute with doubles.
  static let decimals: [String: ScalarFunction] = [
    "plus": exact({ $0 + $1 }, or: { $0 + $1 }),
    "minus": exact({ $0 - $1 }, or: { $0 - $1 }),
    "times": exact({ $0 * $1 }, or: { $0 * $1 }),
    "rest": ScalarFunction([.numeric, .numeric], .numeric) { _, values throws(PostgresError) in
      guard values[1].real != 0 else { throw .division }
      guard let one = Decimal(values[0]), let other = Decimal(values[1]),
        let rest = (one % other)?.value
      else { throw .tooManyDigits }
      return rest
    },
    "share": ScalarFunction([.numeric, .numeric], .numeric) { _, values throws(PostgresError) in
      guard values[1].real != 0 else { throw .division }
      guard let one = Decimal(values[0]), let other = Decimal(values[1]),
        let ratio = (one / other)?.value
      else { throw .tooManyDigits }
      return ratio
    },
    // Converts an average, a root or a sum of doubles to `numeric`.
    "decimal": ScalarFunction([.float8], .numeric) { _, values throws(PostgresError) in
      if case .real(let number) = values[0] { return try shortened(number) }
      return values[0]
    },
    // Single precision has six reliable digits.
    "single_decimal": ScalarFunction([.float4], .numeric) { _, values throws(PostgresError) in
      guard let value = Decimal(values[0])?.rounded(digits: 6).value else { throw .tooManyDigits }
      return value
    },
    "fitted": ScalarFunction([.numeric, .int4, .int4], .numeric) {
      _, values throws(PostgresError) in
      let (precision, scale) = (places(values[1]), places(values[2]))
      guard let number = Decimal(values[0])?.rounded(to: scale), let value = number.value else {
        throw .tooManyDigits
      }
      guard number.isBelow(powerOfTen: precision - scale) else {
        throw PostgresError(
          .numericValueOutOfRange, "numeric field overflow",
          hint: "numeric(\(precision), \(scale)) takes numbers below 10^\(precision - scale).")
      }
      return value
    },
    "single": ScalarFunction([.float8], .float4) { _, values throws(PostgresError) in
      let number = Float(values[0].real ?? 0)
      guard number.isFinite || values[0].real?.isInfinite == true else { throw .overflow }
      return .real(Double(number))
    },
    "finite": ScalarFunction([.float8], .float8) { _, values throws(PostgresError) in
      guard values[0].real?.isFinite == true else { throw .overflow }
      return values[0]
    },
    "round_decimal": ScalarFunction([.numeric, .int4], .numeric) { _, values in
      Decimal(values[0])?.rounded(to: places(values[1])).value ?? values[0]
    },
    "trunc_decimal": ScalarFunction([.numeric, .int4], .numeric) { _, values in
      Decimal(values[0])?.truncated(to: places(values[1])).value ?? values[0]
    },
    "decimal_text": ScalarFunction([.numeric, .int4], .text) { _, values throws(PostgresError) in
      try written(values[0], scale: places(values[1]))
    },
    "decimal_texts": ScalarFunction([nil, .int4], .text) { _, values throws(PostgresError) in
      var texts: [SQLValue] = []
      for value in list(values[0]) { texts.append(try written(value, scale: places(values[1]))) }
      return SQLValue(JSONList.text(of: texts))
    },
  ]

  /// Formats a number, padded with zeros to `scale` digits after the point.
  private static func written(_ value: SQLValue, scale: Int) throws(PostgresError) -> SQLValue {
    guard let number = Decimal(value), max(number.scale, 0) < scale else {
      return SQLValue(try SQLType.numeric.text(of: value))
    }
    // The digits that a truncated quotient lost need not be zeros.
    guard !number.mayBeCut else { throw .tooManyDigits }
    let zeros = String(repeating: "0", count: scale - max(number.scale, 0))
    return .text(number.text + (number.scale > 0 ? "" : ".") + zeros)
  }

  private static func places(_ value: SQLValue) -> Int {
    Int(min(max(value.integer ?? 0, -1_000), 1_000))
  }

  /// - Parameter roughly: The fallback if an operand is a truncated quotient, and so already
  ///   inexact.
  private static func exact(
    _ combine: @escaping @Sendable (Decimal, Decimal) -> Decimal?,
    or roughly: @escaping @Sendable (Double, Double) -> Double
  ) -> ScalarFunction {
    ScalarFunction([.numeric, .numeric], .numeric) { _, values throws(PostgresError) in
      guard let one = Decimal(values[0]), let other = Decimal(values[1]) else {
        throw .tooManyDigits
      }
      if let result = combine(one, other)?.value { return result }
      guard one.mayBeCut || other.mayBeCut, let left = values[0].real, let right = values[1].real
      else { throw .tooManyDigits }
      return try shortened(roughly(left, right))
    }
  }

  private static func shortened(_ number: Double) throws(PostgresError) -> SQLValue {
    guard let value = Decimal(number)?.shortened()?.value else { throw .tooManyDigits }
    return value
  }
}

extension Decimal {
  /// Fails for null, text and infinity.
  init?(_ value: SQLValue) {
    switch value {
    case .integer(let number): self.init(number)
    case .real(let number): self.init(number)
    case .null, .text: return nil
    }
  }
}

extension PostgresError {
  static let division = PostgresError(.divisionByZero, "division by zero")
  fileprivate static let overflow = PostgresError(
    .numericValueOutOfRange, "value out of range: overflow")
}
